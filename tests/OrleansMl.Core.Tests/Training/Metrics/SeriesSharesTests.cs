using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Tests.Training.Metrics;

public sealed class SeriesSharesTests
{
    [Theory]
    [InlineData(new long[] { 1, 100, 3 }, 12, new long[] { 1, 8, 3 })]
    [InlineData(new long[] { 100, 100 }, 5, new long[] { 2, 3 })]
    [InlineData(new long[] { 5, 5, 5 }, 2, new long[] { 0, 1, 1 })]
    [InlineData(new long[] { }, 2, new long[] { })]
    public void Short_series_keep_all_their_points(long[] counts, long limit, long[] expected) =>
        Assert.Equal(expected, SeriesShares.Of(counts, limit));
}
