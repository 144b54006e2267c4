using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

public sealed class ShrunkMeansTests
{
    private const int Values = 500;
    private const int Factor = 10;

    [Fact]
    public void Sums_from_a_sample_follow_new_rows_like_those_of_all_rows()
    {
        var (all, sample) = Draw(rowsPerValue: 200);

        var estimated = Reopen(sample.Extrapolate(Factor, value => all.Of(value))!);
        var exact = Reopen(all);
        for (var row = 0; row < 20 * Values / 2; row++)
        {
            estimated.Add(row % (Values / 2), fold: 0, target: 3, weight: 1);
            exact.Add(row % (Values / 2), fold: 0, target: 3, weight: 1);
        }

        Assert.InRange(Distance(estimated, exact), 0, Distance(all, exact) / 4);
        Assert.InRange(
            Distance(Reopen(sample.Extrapolate(Factor, value => all.Of(value))!), all),
            0,
            0.03
        );
    }

    [Fact]
    public void A_sample_says_nothing_about_rare_categories()
    {
        var (all, sample) = Draw(rowsPerValue: 30);

        Assert.Null(sample.Extrapolate(Factor, value => all.Of(value)));
    }

    private static ShrunkMeans Reopen(ShrunkMeans means) =>
        ShrunkMeans.Read(means.ToArray(), Values, folds: 1);

    private static double Distance(ShrunkMeans left, ShrunkMeans right) =>
        Enumerable.Range(0, Values).Average(value => Math.Abs(left.Of(value) - right.Of(value)));

    private static (ShrunkMeans All, ShrunkMeans Sample) Draw(int rowsPerValue)
    {
        var random = new Random(1);
        var all = new ShrunkMeans(Values, folds: 1);
        var sample = new ShrunkMeans(Values, folds: 1);
        for (var row = 0; row < Values * rowsPerValue; row++)
        {
            var value = random.Next(Values);
            var target = Math.Sin(value) + (4 * random.NextDouble()) - 2;
            all.Add(value, fold: 0, target, weight: 1);
            if (row % Factor == 0)
                sample.Add(value, fold: 0, target, weight: 1);
        }
        return (all, sample);
    }
}
