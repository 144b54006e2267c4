using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving.Predictions;

public abstract class KeyedOutcomeContract(DatabaseProvider provider, PostgresServer postgres)
    : PredictionStoreTest(provider, postgres)
{
    [Fact]
    public async Task A_report_and_a_default_both_belong_to_the_latest_prediction_of_a_case()
    {
        for (var age = 0; age < 4; age++)
            await AddAsync(Predicted(age, "returned"), Predicted(age, "kept", row: 1));
        await ReportAsync("returned", 1, knownAt: 5);

        // The first cycle sees only the earlier predictions' waiting time end.
        await ApplyDefaultsAsync(before: 2, wait: 10);
        await ApplyDefaultsAsync(before: 9, wait: 10);

        Assert.Equal([(3, 1), (3, 0)], await CollectAsync());
        Assert.Equal(JoinStatus.Joined, (await ReportAsync("kept", 1, knownAt: 20)).Status);
        Assert.Equal([(3, 1)], await CollectAsync());
    }

    [Fact]
    public async Task A_key_that_is_always_predicted_gets_one_default_per_waiting_time_without_a_report()
    {
        await AddAsync(Enumerable.Range(0, 45).Select(second => Predicted(second, "a")));
        await ReportAsync("a", 1, knownAt: 45);

        await ApplyDefaultsAsync(before: 50, wait: 10);

        Assert.Equal([(9, 0), (19, 0), (29, 0), (44, 1)], await CollectAsync());
    }

    [Fact]
    public async Task A_key_has_a_new_case_after_its_outcome_which_no_retry_labels()
    {
        await AddAsync(Predicted(1, "a"));
        await ReportAsync("a", 10, knownAt: 2, id: "first");
        Assert.Equal([(1, 10)], await CollectAsync());
        await AddAsync(Predicted(9, "a"));

        Assert.Equal((JoinStatus.Repeated, false), await ReportAsync("a", 10, 10, id: "first"));
        Assert.Equal((JoinStatus.Repeated, true), await ReportAsync("a", 10, 10));
        Assert.Equal((JoinStatus.Joined, false), await ReportAsync("a", 90, 10));
        await AddAsync(Predicted(11, "a"));
        Assert.Equal((JoinStatus.Joined, false), await ReportAsync("a", 90, 12, id: "third"));
        Assert.Equal([(9, 90), (11, 90)], await CollectAsync());

        foreach (var second in Enumerable.Range(13, 2))
            await AddAsync(Predicted(second, "a"));
        Assert.Equal(JoinStatus.Repeated, (await ReportAsync("a", 10, 20, id: "first")).Status);
        await ReportAsync("a", 11, 20, id: "first", isCorrection: true);
        await ReportAsync("a", 91, 20, isCorrection: true);
        Assert.Equal([(1, 11), (11, 91)], await CollectAsync());
    }

    [Fact]
    public async Task A_retry_that_overtook_its_first_attempt_labels_no_second_case()
    {
        var (first, second) = (Predicted(1, "a"), Predicted(2, "a"));
        await AddAsync(first, second);

        var statuses = await Quality.JoinAsync(
            Context,
            [
                .. new[] { first, second }.Select(row =>
                    OutcomeOf(row.Id, 0, 5) with
                    {
                        Key = "a",
                        ReportId = "r",
                    }
                ),
            ],
            Token
        );

        Assert.Equal([JoinStatus.Joined, JoinStatus.Repeated], statuses);
    }

    [Theory]
    [InlineData("10000.0", "10000")]
    [InlineData("10000", "10000.0")]
    [InlineData("order ", "order")]
    [InlineData("Jose\u0301", "Jos\u00e9")]
    public async Task Keys_are_compared_as_values(string predicted, string reported)
    {
        await AddAsync(Predicted(1, predicted));

        Assert.Equal(JoinStatus.Joined, (await ReportAsync(reported, 5, knownAt: 2)).Status);
    }

    [Fact]
    public async Task Two_predictions_with_one_id_both_get_their_outcomes()
    {
        LoggedPrediction[] both = [Predicted(1, "a"), Predicted(1, "b") with { Inputs = "2" }];
        foreach (var prediction in both.Concat(both))
            await AddAsync(prediction);

        await ReportAsync("a", 10, knownAt: 2);
        await ReportAsync("b", 20, knownAt: 2);

        Assert.Equal([(1, 10), (2, 20)], await CollectAsync());
        Assert.Equal(
            0,
            await Rows.CountAsync(Model, PredictionRange.All with { IsOpen = true }, 9, Token)
        );
    }

    [Fact]
    public async Task An_outcome_reads_one_block_however_many_there_are()
    {
        await AddAsync(Enumerable.Range(0, 3_000).Select(row => Predicted(1, $"k{row}", row)));

        var read = await PredictionSession.ReadAsync(
            Get<Database>(),
            "test",
            Model,
            async session =>
            {
                var matches = await KeyLookup.MatchAsync(
                    session,
                    [new("k2000", null, null, 1, false)]
                );
                await session.FindAsync([(matches[0]!.Id, matches[0]!.Row)]);
                return (matches[0]!.Row, session.Blocks.ReadCount);
            },
            Token
        );

        Assert.Equal((2_000, 1), read);
    }

    [Fact]
    public async Task All_predictions_of_one_key_are_settled_in_one_pass()
    {
        await AddAsync(
            Enumerable.Range(0, 10_000).Select(row => Predicted(row / 100, "a", row % 100))
        );

        Assert.Equal(1, await ApplyDefaultsAsync(before: 100, wait: 1_000));
        Assert.Equal([(99, 0)], await CollectAsync());
    }
}
