using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

/// <summary>Release 0.7.0 wrote outcomes in the culture of the application that hosted the silo.</summary>
public sealed class StoredOutcomeTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.Sqlite, postgres)
{
    private const int Seconds = 3_600;

    [Theory]
    [InlineData("-35.73", -35.73)]
    [InlineData("35,73", 35.73)] // de-DE
    [InlineData("1,234", 1.234)]
    [InlineData("\u22122", -2.0)] // sv-SE
    [InlineData("\u22121,5E\u221207", -1.5e-7)]
    [InlineData("\u200e\u221235\u066b73", -35.73)] // fa-IR
    [InlineData("1\u066b5E\u061c+20", 1.5e20)] // ar-SA
    [InlineData("\u200e-\u200e2.5", -2.5)] // ur-PK
    [InlineData("two", null)]
    public async Task An_outcome_counts_with_the_reported_value_or_not_at_all(
        string stored,
        double? expected
    )
    {
        await Get<Database>()
            .RunAsync(
                "test",
                "INSERT INTO oml_quality_prediction (model, id, item, version, reference, predicted_at, actual, joined) VALUES ('fares', 'a', 0, 1, '', 0, @actual, 0)",
                Token,
                ("actual", stored)
            );
        var evaluator = new RegressionEvaluator();
        var context = new JoinContext(
            "fares",
            new QualityPeriod(0, Seconds),
            new Dictionary<int, TaskEvaluator> { [1] = evaluator }
        );

        await Get<IQualityStore>()
            .AddAsync(
                context,
                [new("a", 0, 1, "", DateTimeOffset.UnixEpoch, new() { Number = 1 })],
                Token
            );

        var window = (
            await Get<IQualityStore>().ReadAsync("fares", 0, Seconds, Token)
        ).SingleOrDefault();
        Assert.Equal(
            expected is { } actual ? Math.Abs(actual - 1) : (double?)null,
            window is null ? null : evaluator.Compute(window.Tally)["mae"]
        );
    }
}
