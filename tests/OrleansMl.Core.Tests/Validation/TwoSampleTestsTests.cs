using OrleansMl.Core.Numerics;
using OrleansMl.Core.Validation;

namespace OrleansMl.Core.Tests.Validation;

public sealed class TwoSampleTestsTests
{
    // scipy.stats.hypergeom.sf(there - 1, rows + rowsBefore, there + before, rows)
    [Theory]
    [InlineData(4, 4, 0, 4, 0.01428571429)]
    [InlineData(14, 87, 17, 348, 0.0008564511862)]
    [InlineData(5300, 10000, 100000, 200000, 2.503520567e-09)]
    public void P_values_of_counts_match_SciPy(
        int there,
        int rows,
        int before,
        int rowsBefore,
        double expected
    ) => Assert.Equal(1, TwoSampleTests.Of(there, rows, before, rowsBefore) / expected, 1e-6);

    [Fact]
    public void Heavy_tailed_scores_are_flagged_at_the_stated_rate()
    {
        var random = new Random(1);
        double[] Scores(int rows) =>
            [.. Enumerable.Range(0, rows).Select(_ => -Math.Pow(Math.Log(random.NextDouble()), 2))];

        var alarms = Enumerable
            .Range(0, 10_000)
            .Count(_ => TwoSampleTests.OfLess(Scores(20), Scores(200)) < 0.002);

        Assert.InRange(alarms, 3, 35);
    }
}
