using System.Data.Common;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlFeedbackStore(Database database, TimeProvider time) : IFeedbackStore
{
    private const string StatisticsColumns =
        "version, count, sum, sum_of_squares, squared_deviations, deviations_count";

    private const int MaxGroupedOutcomes = 4_000;
    private const int NoStep = -1;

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

    public Task<int> CorrectAsync(
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "correct outcomes",
            (connection, token) => CorrectAsync(connection, model, outcomes, token),
            cancellationToken
        );

    public async Task<IReadOnlyList<(int Step, int Version, SampleSummary Values)>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        var steps = await QualitySumsRow.ReadStepsAsync(
            database,
            model,
            SumsKind.StepValues,
            experiment,
            cancellationToken
        );
        return [.. steps.Select(step => (step.Step, step.Version, step.SummarizeValues()))];
    }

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

    private static SumsKey StepOf(FeedbackEntry outcome) =>
        new(SumsKind.StepValues, outcome.Experiment, outcome.CanaryStep!.Value, outcome.Version);

    private static async Task<int> CorrectAsync(
        DbConnection connection,
        string model,
        IReadOnlyList<FeedbackEntry> outcomes,
        CancellationToken cancellationToken
    )
    {
        const string Row = "model = @model AND id = @id";
        List<(FeedbackEntry Stored, double Value)> corrected = [];
        foreach (
            var outcome in outcomes
                .Reverse()
                .DistinctBy(each => each.Id)
                .OrderBy(each => each.Id, StringComparer.Ordinal)
        )
        {
            var locked = await connection.QueryAsync(
                $"UPDATE oml_feedback SET value = value WHERE {Row} RETURNING version, experiment, value, canary_step",
                row =>
                    outcome with
                    {
                        Version = (int)row.GetInt64(0),
                        Experiment = row.GetInt64(1),
                        Value = row.GetDouble(2),
                        CanaryStep =
                            row.IsDBNull(3) || row.GetInt64(3) == NoStep
                                ? null
                                : (int)row.GetInt64(3),
                    },
                cancellationToken,
                ("model", model),
                ("id", outcome.Id)
            );
            if (locked is not [var stored] || stored.Value == outcome.Value)
                continue;

            await connection.RunAsync(
                $"UPDATE oml_feedback SET value = @value WHERE {Row}",
                cancellationToken,
                ("model", model),
                ("id", outcome.Id),
                ("value", outcome.Value)
            );
            corrected.Add((stored, outcome.Value));
        }

        foreach (
            var arm in corrected
                .GroupBy(each => (each.Stored.Experiment, each.Stored.Version))
                .OrderBy(arm => arm.Key)
        )
        {
            var key = KeyOf(model, arm.Key.Experiment, arm.Key.Version);
            var tally = await LockCountersAsync(connection, key, cancellationToken);
            var summary = arm.Aggregate(SampleSummary.Of(tally), (sum, each) =>
                sum.Replace(each.Stored.Value, each.Value)
            );
            var squares =
                tally.SumOfSquares
                + arm.Sum(each =>
                    (each.Value * each.Value) - (each.Stored.Value * each.Stored.Value)
                );
            await WriteCountersAsync(connection, key, summary, squares, cancellationToken);
        }

        var steps = corrected
            .Where(each => each.Stored.CanaryStep is not null)
            .Select(each => new QualityChange(
                StepOf(each.Stored),
                StepSums.OfValues([each.Stored.Value]),
                StepSums.OfValues([each.Value])
            ));
        await QualitySumsRow.ApplyAsync(connection, model, steps, cancellationToken);
        return corrected.Count;
    }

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
            "INSERT INTO oml_feedback (model, id, version, experiment, value, predicted_at, canary_step) SELECT @model, given.* FROM @rows WHERE true ON CONFLICT (model, id) DO NOTHING RETURNING id",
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
                    Array.ConvertAll(outcomes, outcome =>
                        outcome.PredictedAt.ToUnixTimeMilliseconds()
                    )
                ),
                (
                    "canary_step",
                    Array.ConvertAll(outcomes, outcome => outcome.CanaryStep ?? NoStep)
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
        var steps = outcomes
            .Where(outcome => outcome.CanaryStep is not null && added.Contains(outcome.Id))
            .GroupBy(StepOf, outcome => outcome.Value)
            .Select(step => new QualityChange(step.Key, new(), StepSums.OfValues(step)));
        await QualitySumsRow.ApplyAsync(connection, model, steps, cancellationToken);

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

        var stored = await LockCountersAsync(connection, key, cancellationToken);
        var values = outcomes.ConvertAll(outcome => outcome.Value);
        var merged = await RecountAsync(connection, key, stored, values.Count, cancellationToken)
            ?? SampleSummary.Of(stored).Merge(SampleSummary.Of(values));
        await WriteCountersAsync(
            connection,
            key,
            merged,
            stored.SumOfSquares + values.Sum(value => value * value),
            cancellationToken
        );
    }

    /// <summary>Creates or locks a tally, so that concurrent writers merge one after the other.</summary>
    private static async Task<OutcomeTally> LockCountersAsync(
        DbConnection connection,
        (string, object?)[] key,
        CancellationToken cancellationToken
    )
    {
        var stored = await connection.QueryAsync(
            $"INSERT INTO oml_feedback_tally (model, experiment, version, count, sum, sum_of_squares) VALUES (@model, @experiment, @version, 0, 0, 0) ON CONFLICT (model, experiment, version) DO UPDATE SET count = oml_feedback_tally.count RETURNING {StatisticsColumns}",
            ReadCounters,
            cancellationToken,
            key
        );
        return stored[0];
    }

    private static Task<int> WriteCountersAsync(
        DbConnection connection,
        (string, object?)[] key,
        SampleSummary values,
        double squares,
        CancellationToken cancellationToken
    ) =>
        connection.RunAsync(
            "UPDATE oml_feedback_tally SET count = @count, sum = @sum, sum_of_squares = @squares, squared_deviations = @deviations, deviations_count = @count WHERE model = @model AND experiment = @experiment AND version = @version",
            cancellationToken,
            [
                .. key,
                ("count", values.Count),
                ("sum", values.Sum),
                ("squares", squares),
                ("deviations", values.SquaredDeviations),
            ]
        );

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
