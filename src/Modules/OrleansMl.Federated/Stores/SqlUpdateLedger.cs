using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Federated.Stores;

/// <summary>
/// <inheritdoc cref="IUpdateLedger"/> Adding, fencing and sealing all lock the leaf's row until the transaction ends, so an update either
/// commits before the fence or is rejected.
/// </summary>
internal sealed partial class SqlUpdateLedger : IUpdateLedger
{
    private const int Open = 0;
    private const int Fenced = 1;
    private const int Sealed = 2;
    private const int Emptied = 3;
    private const string Round = "WHERE job = @job AND round = @round";

    private readonly Database _database;
    private readonly TimeProvider _time;
    private readonly LedgerWrites<UpdateEntry> _writes;

    public SqlUpdateLedger(Database database, TimeProvider time, FederatedStorageOptions options)
    {
        _database = database;
        _time = time;
        _writes = new(database, time, options, "write updates", InsertAsync);
    }

    public Task OpenAsync(string job, int round, int leaves, CancellationToken cancellationToken) =>
        _database.TransactAsync(
            "open a round",
            (connection, token) =>
                connection.RunManyAsync(
                    "INSERT INTO oml_federated_leaf (job, round, leaf, phase, step, result) VALUES (@job, @round, @leaf, 0, -1, '') ON CONFLICT (job, round, leaf) DO NOTHING",
                    [
                        .. Enumerable
                            .Range(0, leaves)
                            .Select(
                                (string, object?)[] (leaf) =>
                                    [("job", job), ("round", round), ("leaf", leaf)]
                            ),
                    ],
                    token
                ),
            cancellationToken
        );

    // A leaf that was never opened gets its row here, so that nothing can open it after the fence.
    public Task FenceAsync(string job, int round, int leaf, CancellationToken cancellationToken) =>
        _database.TransactAsync(
            "close an aggregator",
            async (connection, token) =>
            {
                (string, object?)[] which = [("job", job), ("round", round), ("leaf", leaf)];
                var fenced = await connection.RunAsync(
                    $"INSERT INTO oml_federated_leaf (job, round, leaf, phase, step, result) VALUES (@job, @round, @leaf, {Fenced}, -1, '') ON CONFLICT (job, round, leaf) DO UPDATE SET phase = {Fenced} WHERE oml_federated_leaf.phase = {Open}",
                    token,
                    which
                );

                // An update may have been on its way, or only in a silo's memory, when its device was forgotten.
                return fenced == 0
                    ? 0
                    : await connection.RunAsync(
                        $"DELETE FROM oml_federated_update {Round} AND leaf = @leaf AND {OfForgottenDevice}",
                        token,
                        which
                    );
            },
            cancellationToken
        );

    public Task SealAsync(
        string job,
        int round,
        LeafResult result,
        CancellationToken cancellationToken
    ) =>
        _database.TransactAsync(
            "store the result of an aggregator",
            async (connection, token) =>
            {
                (string, object?)[] leaf = [("job", job), ("round", round), ("leaf", result.Leaf)];
                var written = await connection.RunAsync(
                    $"UPDATE oml_federated_leaf SET phase = {Sealed}, result = @result WHERE job = @job AND round = @round AND leaf = @leaf AND phase = {Fenced}",
                    token,
                    [.. leaf, ("result", DatabaseText.Json(result))]
                );
                if (written > 0)
                    return result.Sum is { } sum
                        ? await ReferAsync(connection, Owner(job, round), [sum], token)
                        : 0;
                var phase = await connection.ScalarAsync(
                    "SELECT phase FROM oml_federated_leaf WHERE job = @job AND round = @round AND leaf = @leaf",
                    token,
                    leaf
                );
                return
                    phase is not null
                    && Convert.ToInt32(phase, CultureInfo.InvariantCulture) != Open
                    ? 0
                    : throw new ConflictException(
                        Invariant(
                            $"Cannot store the result of aggregator {result.Leaf} for round {round} of job '{job}', because that aggregator {(phase is null ? "does not exist or was deleted" : "is still accepting updates")}."
                        )
                    );
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<LeafResult>> FindSealedAsync(
        string job,
        int round,
        CancellationToken cancellationToken
    ) =>
        await _database.QueryAsync(
            "read the results of aggregators",
            "SELECT result FROM oml_federated_leaf WHERE job = @job AND round = @round AND result <> '' ORDER BY leaf",
            row => DatabaseText.Parse<LeafResult>(row.GetString(0)),
            cancellationToken,
            ("job", job),
            ("round", round)
        );

    public async Task ForgetAsync(
        string job,
        int beforeRound,
        bool contentOnly,
        CancellationToken cancellationToken
    )
    {
        var rounds = await _database.QueryAsync(
            "read a job's rounds",
            $"SELECT DISTINCT round FROM oml_federated_leaf WHERE job = @job AND round < @before {(contentOnly ? $"AND phase <> {Emptied}" : "")} ORDER BY round",
            row => row.GetInt32(0),
            cancellationToken,
            ("job", job),
            ("before", beforeRound)
        );
        // One transaction per round, to avoid blocking other writers for long.
        foreach (var round in rounds)
            await ForgetRoundAsync(job, round, contentOnly, cancellationToken);
    }

    private Task<int> ForgetRoundAsync(
        string job,
        int round,
        bool contentOnly,
        CancellationToken cancellationToken
    ) =>
        _database.TransactAsync(
            "delete a round's updates",
            async (connection, token) =>
            {
                if (contentOnly)
                    return await EmptyAsync(connection, job, round, token);
                (string, object?)[] which = [("job", job), ("round", round)];
                await connection.RunAsync($"DELETE FROM oml_federated_leaf {Round}", token, which);
                await connection.RunAsync(
                    $"DELETE FROM oml_federated_update {Round}",
                    token,
                    which
                );
                return await ReleaseAsync(connection, job, round, token);
            },
            cancellationToken
        );

    /// <summary>Deletes the content of a round's updates, and the rows of devices that were forgotten during the round.</summary>
    private static async Task<int> EmptyAsync(
        DbConnection connection,
        string job,
        int round,
        CancellationToken token
    )
    {
        (string, object?)[] which = [("job", job), ("round", round)];
        await connection.RunAsync(
            $"UPDATE oml_federated_leaf SET phase = {Emptied} {Round}",
            token,
            which
        );
        await connection.RunAsync(
            $"DELETE FROM oml_federated_update {Round} AND {OfForgottenDevice}",
            token,
            which
        );
        await connection.RunAsync(
            $"UPDATE oml_federated_update SET data = @none {Round} AND length(data) > 0",
            token,
            [.. which, ("none", Array.Empty<byte>())]
        );
        return await ReleaseAsync(connection, job, round, token);
    }

    private static Task<int> ReleaseAsync(
        DbConnection connection,
        string job,
        int round,
        CancellationToken token
    ) =>
        connection.RunAsync(
            "DELETE FROM oml_artifact_reference WHERE owner = @owner",
            token,
            ("owner", Owner(job, round))
        );

    /// <summary>Returns the owner ID that references a round's update and sum artifacts.</summary>
    private static string Owner(string job, int round) => Invariant($"federated/{job}/{round}");
}
