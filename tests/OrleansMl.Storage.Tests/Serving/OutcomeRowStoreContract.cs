using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

public abstract class OutcomeRowStoreContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private const string Model = "fares";

    private static readonly JoinContext Context = new(
        Model,
        new QualityPeriod(0, 3_600),
        new Dictionary<int, TaskEvaluator> { [1] = new RegressionEvaluator() }
    );

    private IOutcomeRowStore Store => Get<IOutcomeRowStore>();

    private IPredictionSamples Samples => Get<IPredictionSamples>();

    [Fact]
    public async Task A_correction_keeps_the_first_arrival_and_a_default_is_none()
    {
        await AddAsync(Predicted(1), Predicted(2), Predicted(3));
        await JoinAsync(Reported(1, knownAt: 10));
        await ApplyDefaultAsync();
        await Get<IQualityStore>()
            .JoinAsync(
                Context,
                [
                    Reported(1, knownAt: 20) with
                    {
                        Actual = 7,
                        IsCorrection = true,
                    },
                    Reported(2, 30),
                ],
                Token
            );

        var cases = await Samples.ReadCasesAsync(Model, At(0), 10, Token);

        Assert.Equal([At(10), At(30), null], cases.Select(each => each.Case.KnownAt));
        Assert.Equal([7, 5, 0], cases.Select(each => each.Case.Label?.AsNumber()));
        Assert.Equal([false, false, true], cases.Select(each => each.IsDefault));
    }

    [Fact]
    public async Task Young_and_unseen_outcomes_wait_but_a_correction_of_a_row_does_not()
    {
        await AddAsync(Predicted(1), Predicted(2), Predicted(3), Predicted(4));
        await JoinAsync(Reported(1, knownAt: 20), Reported(2, 10), Reported(3, 10));

        var first = await Store.ClaimAsync(Model, At(3), knownBy: At(10), 10, Token);
        await Store.CompleteAsync(Model, first, Token);
        await Get<IQualityStore>()
            .JoinAsync(Context, [Reported(2, 30) with { Actual = 7, IsCorrection = true }], Token);
        var second = await Store.ClaimAsync(Model, At(0), knownBy: At(0), 10, Token);

        Assert.Equal(
            [("p2", At(10))],
            first.Select(row => (row.Prediction.Id, row.KnownAt!.Value))
        );
        Assert.Equal([("p2", true)], second.Select(row => (row.Prediction.Id, row.IsRepeated)));
        Assert.Equal(["p1", "p3", "p4"], await ListYoungAsync());
        Assert.Equal(1, await CountAsync(PredictionRange.All with { KnownAfter = At(10) }));
        Assert.Equal(1, await CountAsync(new(At(3), At(9)) { KnownBy = At(10) }));
        Assert.Equal(1, await CountAsync(PredictionRange.All with { IsOpen = true }));
    }

    [Fact]
    public async Task Only_the_prediction_that_a_report_would_reach_is_a_case()
    {
        await AddAsync(Predicted(1, "a"), Predicted(2, "a"), Predicted(3, "b"), Predicted(4, "b"));
        await AddAsync(Predicted(5, "c"));
        await JoinAsync(Reported(1, knownAt: 10));
        await Get<IQualityStore>()
            .JoinAsync(Context, [Reported(5, 10) with { Actual = null }], Token);

        Assert.Equal(["p1", "p4"], await ListYoungAsync());
    }

    [Fact]
    public async Task A_prediction_that_was_left_out_becomes_no_row_even_with_a_later_report()
    {
        await AddAsync(Predicted(1), Predicted(2, "a"), Predicted(3));

        var count = await Store.LeaveOutAsync(Model, At(0), At(3), onlyWithoutKey: true, Token);
        await JoinAsync(Reported(1, knownAt: 10));
        await ApplyDefaultAsync();

        var claimed = await Store.ClaimAsync(Model, At(9), At(99), 10, Token);
        var cases = await Samples.ReadCasesAsync(Model, At(0), 10, Token);
        Assert.Equal(1, count);
        Assert.Equal(["p2", "p3"], claimed.Select(row => row.Prediction.Id));
        Assert.Equal([true, false, false], cases.Select(each => each.IsLeftOut));
    }

    [Fact]
    public async Task A_sample_spans_the_period_and_does_not_prefer_reported_predictions()
    {
        // Each request has 100 rows, of which every other is reported.
        LoggedPrediction[] all =
        [
            .. Enumerable
                .Range(0, 4_000)
                .Select(row => Predicted(row / 100) with { Row = row % 100 }),
        ];
        await AddAsync(all);
        await JoinAsync([
            .. all.Where(each => each.Row % 2 == 0)
                .Select(each =>
                    Reported((int)each.At.ToUnixTimeSeconds(), 99) with
                    {
                        Row = each.Row,
                    }
                ),
        ]);

        var cases = await Samples.ReadCasesAsync(Model, At(0), 1_000, Token);

        Assert.InRange(cases.Count, 900, 1_000);
        Assert.InRange(cases.Count(each => each.Case.PredictedAt < At(20)), 300, 600);
        Assert.InRange(cases.Average(each => each.Case.Label is null ? 0.0 : 1), 0.45, 0.55);
        Assert.Equal(At(39), cases[^1].Case.PredictedAt);
    }

    private static DateTimeOffset At(int second) => DateTimeOffset.FromUnixTimeSeconds(second);

    private static LoggedPrediction Predicted(int second, string? key = null) =>
        new($"p{second}", 0, 1, "", At(second), new() { Number = 1 }) { Inputs = "{}", Key = key };

    private static GroundTruthOutcome Reported(int second, int knownAt) =>
        new($"p{second}", 0, 1, At(second), null, 5) { KnownAt = At(knownAt) };

    private Task AddAsync(params LoggedPrediction[] predictions) =>
        Get<IQualityStore>().AddAsync(Model, Context.Window.Seconds, predictions, Token);

    private Task<JoinStatus[]> JoinAsync(params GroundTruthOutcome[] outcomes) =>
        Get<IQualityStore>().JoinAsync(Context, outcomes, Token);

    private Task<int> ApplyDefaultAsync() =>
        Store.ApplyDefaultAsync(
            Model,
            At(9),
            TimeSpan.FromSeconds(9),
            new("0", null),
            _ => Task.FromResult(Context),
            Token
        );

    private Task<long> CountAsync(PredictionRange range) =>
        Store.CountAsync(Model, range, 10, Token);

    private async Task<IEnumerable<string>> ListYoungAsync() =>
        (await Samples.ReadYoungAsync(Model, At(0), 10, Token)).Select(row => row.Prediction.Id);
}
