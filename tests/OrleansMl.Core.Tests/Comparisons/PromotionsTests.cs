using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class PromotionsTests
{
    private const int Rows = 400;

    [Fact]
    public void Sampling_noise_rarely_promotes_a_version_and_a_real_gain_nearly_always_does()
    {
        var random = new Random(7);
        var (lucky, earned) = (0, 0);
        for (var trial = 0; trial < 400; trial++)
        {
            // The first pair has equal errors; in the second, the other model's is twice as large.
            lucky += Promotions.Decide(Compare(random, 1, 1)).Deserves ? 1 : 0;
            earned += Promotions.Decide(Compare(random, 1, 2)).Deserves ? 1 : 0;
        }

        // One tail of a 95% interval is 2.5%, or 10 of 400 trials.
        Assert.InRange(lucky, 1, 22);
        Assert.Equal(400, earned);
    }

    [Fact]
    public void The_noise_is_estimated_from_paired_row_differences()
    {
        double[] gains = [0.5, 0.1, -0.2, 0.4, 0.3];
        var tally = new SliceComparisonAccumulator("all");
        foreach (var gain in gains)
            // A hard row is hard for both.
            tally.Add(Squared(9), Squared(9 + gain));

        var score = tally.ToScore();
        var deviation = Math.Sqrt(gains.Sum(gain => Math.Pow(gain - gains.Average(), 2)) / 4);

        Assert.Equal(gains.Average(), score.Gain!.Value, 9);
        // Student's t of 4 degrees of freedom at 97.5 %, as tables have it.
        Assert.Equal(2.776445 * deviation / Math.Sqrt(5), score.Noise!.Value, 6);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Sampling_noise_rarely_promotes_a_version_when_the_gain_varies_by_group_or_by_day(
        bool isGrouped
    )
    {
        var random = new Random(7);
        var (naive, aware) = (0, 0);
        for (var trial = 0; trial < 200; trial++)
        {
            var (byRow, byKey) = (
                new SliceComparisonAccumulator("all"),
                new SliceComparisonAccumulator("all")
            );
            for (var unit = 0; unit < 16; unit++)
            {
                var shared = random.NextDouble() - 0.5;
                var key = isGrouped ? new RowKey($"{unit}", null) : new RowKey(null, unit);
                for (var row = 0; row < 25; row++)
                {
                    var other = Squared(2 + shared + random.NextDouble() - 0.5);
                    byRow.Add(Squared(2), other);
                    byKey.Add(Squared(2) with { Key = key }, other);
                }
            }
            naive += byRow.ToScore().IsBetter ? 1 : 0;
            aware += byKey.ToScore().IsBetter ? 1 : 0;
        }

        // 2.5% of 200 trials are 5.
        Assert.InRange(aware, 0, 12);
        Assert.InRange(naive, 40, 200);
    }

    [Fact]
    public void A_slice_that_got_worse_keeps_the_champion_and_is_named()
    {
        var (better, worse, same) = (
            Score("all", 0.5, 0.1),
            Score("north", -0.4, 0.1),
            Score("south", 0.05, 0.1)
        );

        var rejected = Promotions.Decide(Of(better, worse));
        var strict = Promotions.Decide(Of(better, same));

        Assert.False(rejected.Deserves);
        Assert.Contains("north (10 rows)", rejected.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("all (10 rows)", rejected.Reason, StringComparison.Ordinal);
        Assert.False(strict.Deserves);
        Assert.True(Promotions.Decide(Of(worse) with { Against = null }).Deserves);
    }

    [Fact]
    public void A_version_that_fails_on_some_rows_is_not_promoted_however_good_it_is_on_the_rest()
    {
        var (deserves, reason) = Promotions.Decide(
            Of(Score("all", 0.5, 0.1)) with
            {
                Unanswered = 3,
            }
        );

        Assert.False(deserves);
        Assert.Equal("m@2 returned no prediction for 3 rows that m@1 can predict", reason);
    }

    [Theory]
    [InlineData(0.5, 0.5, true)]
    [InlineData(0.5, 0.0, false)]
    [InlineData(0.0, 0.5, false)]
    public void With_several_outputs_each_must_improve(double price, double late, bool deserves)
    {
        var both = Of(
            Score("all", price, 0.1) with
            {
                Output = "price",
            },
            Score("all", late, 0.1) with
            {
                Output = "late",
            }
        );

        Assert.Equal(deserves, Promotions.Decide(both).Deserves);
    }

    [Fact]
    public void A_condition_defines_one_slice_and_a_column_one_slice_per_value_even_for_numbers()
    {
        var tally = new OutputComparisonAccumulator(["heavy", "region"]);
        foreach (
            var row in new[]
            {
                ["1", "0"],
                ["0", "1"],
                ["1", "2"],
                [null, "2"],
                new[] { "0", null },
            }
        )
            tally.Add(Squared(1), Squared(2), slice => row[slice]);

        Assert.Equal(
            [
                ("all", 5),
                ("heavy", 2),
                ("region without a value", 1),
                ("region = 0", 1),
                ("region = 1", 1),
                ("region = 2", 2L),
            ],
            tally.ToScores().Select(score => (score.Slice, score.Rows))
        );
    }

    [Fact]
    public void A_higher_loss_is_reported_as_an_increase() =>
        Assert.Contains(
            "loss increased by 2 ± 1",
            Promotions.Decide(Of(Score("all", -2, 1))).Reason,
            StringComparison.Ordinal
        );

    [Fact]
    public void The_reference_page_matches_the_parsed_keys() =>
        RepositoryFiles.AssertKeys("promote.md", typeof(PromoteDocument));

    private static ModelComparison Compare(Random random, double error, double other)
    {
        var tally = new SliceComparisonAccumulator("all");
        for (var row = 0; row < Rows; row++)
            tally.Add(Squared(Square(error)), Squared(Square(other)));
        return Of(tally.ToScore());

        double Square(double spread) =>
            Math.Pow(
                spread
                    * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
                    * Math.Cos(2 * Math.PI * random.NextDouble()),
                2
            );
    }

    private static ScoredPrediction Squared(double error) =>
        new(Regression, Regression.Score([Math.Sqrt(error)], [0]));

    private static RegressionEvaluator Regression { get; } = new();

    private static SliceScore Score(string name, double gain, double noise) =>
        new()
        {
            Slice = name,
            Rows = 10,
            Gain = gain,
            Noise = noise,
        };

    private static ModelComparison Of(params SliceScore[] slices) =>
        new()
        {
            Model = new ModelVersionId("m", 2),
            Against = new ModelVersionId("m", 1),
            Dataset = new DatasetVersionId("d", 1),
            Slices = slices,
        };
}
