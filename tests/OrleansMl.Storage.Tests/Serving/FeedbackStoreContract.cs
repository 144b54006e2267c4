using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Serving;

public abstract class FeedbackStoreContract(DatabaseProvider? provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private static readonly DateTimeOffset Then = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private IFeedbackStore Store => Get<IFeedbackStore>();

    [Fact]
    public async Task Outcomes_are_summed_by_experiment_and_version_each_once_by_its_id()
    {
        Assert.Equal(
            3,
            await Store.RecordAsync(
                "churn",
                [Entry("a", 1, 0.5), Entry("b", 1, 2), Entry("c", 2, -1)],
                Token
            )
        );
        Assert.Equal(
            1,
            await Store.RecordAsync("churn", [Entry("a", 1, 9), Entry("d", 2, 3)], Token)
        );
        await Store.RecordAsync("churn", [Entry("e", 1, 7, experiment: 8)], Token);
        await Store.RecordAsync("other", [Entry("a", 1, 7)], Token);

        var read = await Store.ReadAsync("churn", 7, Token);

        Assert.Equal(
            [(1, 2L, 2.5, 4.25), (2, 2L, 2.0, 10.0)],
            read.Select(tally => (tally.Version, tally.Count, tally.Sum, tally.SumOfSquares))
        );
        Assert.Equal(7, Assert.Single(await Store.ReadAsync("churn", 8, Token)).Sum);
        Assert.Empty(await Store.ReadAsync("absent", 7, Token));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_variance_of_large_outcomes_is_kept_across_calls(bool isPreviousRelease)
    {
        var entries = Enumerable
            .Range(0, 20)
            .Select(i => Entry($"{i}", 1, 1e10 + (i < 10 ? -1 : 1)));
        foreach (var some in entries.Chunk(7))
        {
            await Store.RecordAsync("churn", some, Token);
            if (isPreviousRelease && Store is SqlFeedbackStore)
                await Get<Database>()
                    .RunAsync(
                        "test",
                        "UPDATE oml_feedback_tally SET squared_deviations = 0, deviations_count = 0",
                        Token
                    );
        }

        var tally = Assert.Single(await Store.ReadAsync("churn", 7, Token));

        Assert.Equal(20.0 / 19, SampleSummary.Of(tally).Variance, 1e-4);
    }

    [Fact]
    public async Task The_same_id_twice_in_one_call_counts_once()
    {
        Assert.Equal(
            1,
            await Store.RecordAsync("churn", [Entry("a", 1, 1), Entry("a", 1, 1)], Token)
        );
        Assert.Equal(1, Assert.Single(await Store.ReadAsync("churn", 7, Token)).Count);
    }

    [Fact]
    public async Task Many_writers_of_the_same_ids_count_each_once()
    {
        var entries = Enumerable.Range(0, 50).Select(i => Entry($"{i}", 1 + (i % 2), 1)).ToList();

        var counted = await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(i =>
                    Task.Run(
                        () =>
                            Store.RecordAsync(
                                "churn",
                                [.. entries.Skip(i).Concat(entries.Take(i))],
                                Token
                            ),
                        Token
                    )
                )
        );

        Assert.Equal(50, counted.Sum());
        Assert.Equal(50, (await Store.ReadAsync("churn", 7, Token)).Sum(tally => tally.Count));
    }

    [Fact]
    public async Task Expired_ids_keep_their_sums()
    {
        await Store.RecordAsync(
            "churn",
            [Entry("old", 1, 1), Entry("new", 1, 1) with { PredictedAt = Then.AddDays(2) }],
            Token
        );

        await Store.ForgetAsync("churn", Then.AddDays(1), Token);

        Assert.Equal(2, Assert.Single(await Store.ReadAsync("churn", 7, Token)).Count);
        Assert.Equal(0, await Store.RecordAsync("churn", [Entry("new", 1, 1)], Token));
        Assert.Equal(1, await Store.RecordAsync("churn", [Entry("old", 1, 1)], Token));
    }

    [Fact]
    public async Task A_correction_changes_the_total_and_the_canary_step_of_its_outcome()
    {
        await Store.RecordAsync(
            "churn",
            [
                Entry("a", 1, 1) with
                {
                    CanaryStep = 0,
                },
                Entry("b", 1, 3) with
                {
                    CanaryStep = 0,
                },
                Entry("c", 1, 5) with
                {
                    CanaryStep = 1,
                },
            ],
            Token
        );

        var corrected = await Store.CorrectAsync(
            "churn",
            [Entry("a", 1, 7), Entry("b", 1, 3), Entry("absent", 1, 1)],
            Token
        );

        Assert.Equal(1, corrected);
        var total = SampleSummary.Of(Assert.Single(await Store.ReadAsync("churn", 7, Token)));
        Assert.Equal((3, 15), (total.Count, total.Sum));
        Assert.Equal(4, total.Variance, 1e-9);
        Assert.Equal(
            [(0, 2L, 10.0), (1, 1L, 5.0)],
            (await Store.ReadStepsAsync("churn", 7, Token))
                .Select(step => (step.Step, step.Values.Count, step.Values.Sum))
                .Order()
        );
    }

    private static FeedbackEntry Entry(string id, int version, double value, long experiment = 7) =>
        new(id, version, experiment, value, Then);
}
