using OrleansMl.Core.Code.Search;

namespace OrleansMl.Core.Tests.Code;

public sealed class MedianPrunerTests
{
    [Theory]
    [InlineData(new[] { 9.0, 5.1 }, true)]
    [InlineData(new[] { double.NaN, double.NaN }, true)]
    [InlineData(new[] { 9.0, 5.0 }, false)] // equal to the median
    [InlineData(new[] { 4.0, 9.0 }, false)] // its best value counts
    [InlineData(new[] { 99.0 }, false)] // still warming up
    [InlineData(new[] { 99.0, 99.0, 99.0 }, false)] // at its last step
    public void A_trial_is_pruned_when_it_is_behind_the_median_at_its_step(
        double[] losses,
        bool isPruned
    )
    {
        foreach (
            var (direction, sign) in new[]
            {
                (SearchDirection.Minimize, 1),
                (SearchDirection.Maximize, -1),
            }
        )
        {
            var pruner = new MedianPruner(direction, warmupSteps: 1);
            pruner.Add(Curve(sign, 8, 4, 1));
            pruner.Add(Curve(sign, 8, 5, 2));
            Assert.False(pruner.ShouldPrune(Curve(sign, losses)));

            pruner.Add(Curve(sign, 8, 60, 3));
            Assert.Equal(isPruned, pruner.ShouldPrune(Curve(sign, losses)));
        }
    }

    private static SortedList<long, double> Curve(int sign, params double[] values) =>
        new(values.Index().ToDictionary(point => (long)point.Index, point => sign * point.Item));
}
