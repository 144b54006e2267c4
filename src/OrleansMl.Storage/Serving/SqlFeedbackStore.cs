using System.Data.Common;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlFeedbackStore(Database database, TimeProvider time) : IFeedbackStore
{
    private const string StatisticsColumns =
        "version, count, sum, sum_of_squares, squared_deviations, deviations_count";

    private const int MaxGroupedOutcomes = 4_000;

    private readonly GroupedWrites<string, IReadOnlyList<FeedbackEntry>, int> _writes = new(
        database,
        time,
        "record outcomes",
        MaxGroupedOutcomes,
        (connection, model, requests, token) =>
            WriteAsync(database, connection, model, requests, token)
    );

    public Task<int> RecordAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    ) => _writes.WriteAsync(model, outcomes, outcomes.Count, cancellationToken);

    public async Task<IReadOnlyList<OutcomeTally>> ReadAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    ) =>
        await database.ExecuteAsync(
            "read outcomes",
            async (connection, token) =>
            {
                var tallies = await connection.QueryAsync(
                    $"SELECT {StatisticsColumns} FROM oml_feedback_tally WHERE model = @model AND experiment = @experiment ORDER BY version",
                    ReadCounters,
                    token,
                    ("model", model),
                    ("experiment", experiment)
                );
                for (var i = 0; i < tallies.Count; i++)
                {
                    var key = KeyOf(model, experiment, tallies[i].Version);
                    if (await RecountAsync(connection, key, tallies[i], 0, token) is { } exact)
                        tallies[i] = tallies[i] with
                        {
                            SquaredDeviations = exact.SquaredDeviations,
                        };
                }
                return tallies;
            },
            cancellationToken
        );

    public Task ForgetAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete outcomes",
            "DELETE FROM oml_feedback WHERE model = @model AND predicted_at < @before",
            cancellationToken,
            ("model", model),
            ("before", before.ToUnixTimeMilliseconds())
        );

    /// <summary>Stores the outcomes of several requests, and returns how many of each were new.</summary>
    private static async Task<int[]> WriteAsync(
        Database database,
        DbConnection connection,
        string model,
        IReadOnlyList<IReadOnlyList<FeedbackEntry>> requests,
        CancellationToken cancellationToken
    )
    {
        // Write in a fixed order to avoid deadlocks.
        var outcomes = requests
            .SelectMany(request => request)
            .DistinctBy(outcome => outcome.Id)
            .OrderBy(outcome => outcome.Id, StringComparer.Ordinal)
            .ToArray();
        var insert = new SqlStatement(
            "INSERT INTO oml_feedback (model, id, version, experiment, value, predicted_at) SELECT @model, given.* FROM @rows WHERE true ON CONFLICT (model, id) DO NOTHING RETURNING id",
            ("model", model)
        )
        {
            Rows =
            [
                ("id", Array.ConvertAll(outcomes, outcome => outcome.Id)),
                ("version", Array.ConvertAll(outcomes, outcome => outcome.Version)),
                ("experiment", Array.ConvertAll(outcomes, outcome => outcome.Experiment)),
                ("value", Array.ConvertAll(outcomes, outcome => outcome.Value)),
                (
                    "predicted_at",
                    Array.ConvertAll(
                        outcomes,
                        outcome => outcome.PredictedAt.ToUnixTimeMilliseconds()
                    )
                ),
            ],
        };
        HashSet<string> added =
        [
            .. await database.QueryAsync(
                connection,
                insert,
                row => row.GetString(0),
                cancellationToken
            ),
        ];

        var arms = outcomes
            .Where(outcome => added.Contains(outcome.Id))
            .GroupBy(outcome => (outcome.Experiment, outcome.Version))
            .OrderBy(arm => arm.Key);
        foreach (var arm in arms)
            await AddToCountersAsync(connection, model, [.. arm], cancellationToken);

        // An ID is new only for the first request that has it.
        return [.. requests.Select(request => request.Count(outcome => added.Remove(outcome.Id)))];
    }

    /// <summary>Adds outcomes of one version in one experiment.</summary>
    private static async Task AddToCountersAsync(
        DbConnection connection,
        string model,
        List<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    )
    {
        var key = KeyOf(model, outcomes[0].Experiment, outcomes[0].Version);

        // Creates or locks the row, so that concurrent writers merge one after the other.
        var stored = await connection.QueryAsync(
            $"INSERT INTO oml_feedback_tally (model, experiment, version, count, sum, sum_of_squares) VALUES (@model, @experiment, @version, 0, 0, 0) ON CONFLICT (model, experiment, version) DO UPDATE SET count = oml_feedback_tally.count RETURNING {StatisticsColumns}",
            ReadCounters,
            cancellationToken,
            key
        );
        var values = outcomes.ConvertAll(outcome => outcome.Value);
        var merged =
            await RecountAsync(connection, key, stored[0], values.Count, cancellationToken)
            ?? SampleSummary.Of(stored[0]).Merge(SampleSummary.Of(values));
        await connection.RunAsync(
            "UPDATE oml_feedback_tally SET count = @count, sum = @sum, sum_of_squares = @squares, squared_deviations = @deviations, deviations_count = @count WHERE model = @model AND experiment = @experiment AND version = @version",
            cancellationToken,
            [
                .. key,
                ("count", merged.Count),
                ("sum", merged.Sum),
                ("squares", stored[0].SumOfSquares + values.Sum(value => value * value)),
                ("deviations", merged.SquaredDeviations),
            ]
        );
    }

    /// <summary>
    /// Summarizes the individual outcomes if an earlier release stored only sums that have lost their variance to rounding. Returns null
    /// if the tally is accurate, or if some of its outcomes have been forgotten.
    /// </summary>
    private static async Task<SampleSummary?> RecountAsync(
        DbConnection connection,
        (string, object?)[] key,
        OutcomeTally counters,
        int added,
        CancellationToken cancellationToken
    )
    {
        const double Cancellation = 1e-9;
        if (
            counters.SquaredDeviations is not null
            || SampleSummary.Of(counters).SquaredDeviations >= counters.SumOfSquares * Cancellation
        )
            return null;

        var values = await connection.QueryAsync(
            "SELECT value FROM oml_feedback WHERE model = @model AND experiment = @experiment AND version = @version",
            row => row.GetDouble(0),
            cancellationToken,
            key
        );
        return values.Count == counters.Count + added ? SampleSummary.Of(values) : null;
    }

    private static (string, object?)[] KeyOf(string model, long experiment, int version) =>
        [("model", model), ("experiment", experiment), ("version", (long)version)];

    private static OutcomeTally ReadCounters(DbDataReader row) =>
        new()
        {
            Version = (int)row.GetInt64(0),
            Count = row.GetInt64(1),
            Sum = row.GetDouble(2),
            SumOfSquares = row.GetDouble(3),
            SquaredDeviations = row.GetInt64(5) == row.GetInt64(1) ? row.GetDouble(4) : null,
        };
}
