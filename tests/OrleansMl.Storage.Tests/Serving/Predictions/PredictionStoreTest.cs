using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

/// <summary>Stores the predictions of a regression. Each has the second at which it was made as its only input.</summary>
public abstract class PredictionStoreTest(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    protected const string Model = "fares";
    protected const int Seconds = 3_600;

    protected static JoinContext Context { get; } =
        new(
            Model,
            new QualityPeriod(0, Seconds),
            new Dictionary<int, TaskEvaluator> { [1] = new RegressionEvaluator() }
        );

    protected IQualityStore Quality => Get<IQualityStore>();

    protected IOutcomeRowStore Rows => Get<IOutcomeRowStore>();

    protected static DateTimeOffset At(double second) =>
        DateTimeOffset.UnixEpoch.AddSeconds(second);

    protected static LoggedPrediction Predicted(int second, string? key, int row = 0) =>
        new(
            $"{new PredictionId(1, 0, second * 1_000L, 1)}",
            row,
            1,
            "",
            At(second),
            new() { Number = 1 }
        )
        {
            Inputs = $"{second}",
            Key = key,
        };

    protected static GroundTruthOutcome OutcomeOf(string id, int row, double? actual) =>
        new(
            id,
            row,
            1,
            DateTimeOffset.FromUnixTimeMilliseconds(PredictionId.Parse(id).Milliseconds),
            null,
            actual
        );

    protected Task AddAsync(params IEnumerable<LoggedPrediction> predictions) =>
        Quality.AddAsync(Model, Seconds, [.. predictions], Token);

    /// <summary>Reports by key, as a silo does.</summary>
    protected async Task<(JoinStatus Status, bool IsAmbiguous)> ReportAsync(
        string key,
        double? actual,
        int knownAt,
        string? id = null,
        bool isCorrection = false
    )
    {
        if (
            await Rows.FindByKeyAsync(Model, [new(key, id, null, actual, isCorrection)], Token)
            is not [{ } match]
        )
            return (JoinStatus.Unknown, false);

        var outcome = OutcomeOf(match.Id, match.Row, actual) with
        {
            Key = key,
            ReportId = id,
            IsCorrection = isCorrection,
            KnownAt = At(knownAt),
        };
        return ((await Quality.JoinAsync(Context, [outcome], Token))[0], match.IsAmbiguous);
    }

    /// <summary>Gives the default outcome 0, and returns how many passes that took.</summary>
    protected async Task<int> ApplyDefaultsAsync(int before, int wait)
    {
        var passes = 0;
        while (
            await Rows.ApplyDefaultAsync(
                Model,
                At(before),
                TimeSpan.FromSeconds(wait),
                new("0", null),
                _ => Task.FromResult(Context),
                Token
            ) > 0
        )
            passes++;
        return passes;
    }

    /// <summary>Collects all outcomes, and returns their inputs and labels.</summary>
    protected async Task<IReadOnlyList<(int Second, double? Label)>> CollectAsync()
    {
        var rows = await Rows.ClaimAsync(
            Model,
            DateTimeOffset.MaxValue,
            DateTimeOffset.MaxValue,
            100_000,
            Token
        );
        await Rows.CompleteAsync(Model, rows, Token);
        return [.. rows.Select(row => (int.Parse(row.Prediction.Inputs!), row.Truth?.AsNumber()))];
    }

    protected async Task<long> CountRowsAsync(string table) =>
        (long)(await Get<Database>().ScalarAsync("test", $"SELECT count(*) FROM {table}", Token))!;
}
