using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Upgrades;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Federated.Stores;

/// <inheritdoc/>
internal sealed class SqlRoundHistory(Database database) : IRoundHistory
{
    public Task PutAsync(string job, RoundRecord record, CancellationToken cancellationToken) =>
        database.RunAsync(
            "write a round",
            "INSERT INTO oml_federated_round (job, round, record) VALUES (@job, @round, @record) ON CONFLICT (job, round) DO UPDATE SET record = excluded.record",
            cancellationToken,
            ("job", job),
            ("round", record.Round),
            ("record", DatabaseText.Json(record))
        );

    public async Task<IReadOnlyList<RoundRecord>> ReadAsync(
        string job,
        int from,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read rounds",
            "SELECT record FROM oml_federated_round WHERE job = @job AND round >= @from ORDER BY round LIMIT @limit",
            row =>
                DeviceStatisticsUpgrade.Restate(
                    AmplifiedEpsilonUpgrade.Restate(
                        DatabaseText.Parse<RoundRecord>(row.GetString(0))
                    )
                ),
            cancellationToken,
            ("job", job),
            ("from", from),
            ("limit", limit)
        );
}
