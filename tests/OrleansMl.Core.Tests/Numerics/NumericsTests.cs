using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Tests.Numerics;

public sealed class NumericsTests
{
    [Fact]
    public void Each_quantile_definition_selects_its_own_rank()
    {
        double[] values = [9, 8, 7, 6, 5, 4, 3, 2, 1, 0];

        Assert.Equal(9, OrderStatistics.Quantile(values, 0.9f));
        Assert.Equal(5, OrderStatistics.Quantile(values, 0.5));
        Assert.Equal(4, OrderStatistics.LowerQuantile(values, 0.5));
        Assert.Equal(4.5, OrderStatistics.Median(values));
    }

    [Fact]
    public void A_full_duplicate_counter_keeps_all_copies_of_the_rows_with_small_hashes()
    {
        var counter = new DuplicateCounter<byte>(capacity: 3);
        foreach (var hash in new byte[] { 1, 200, 1, 2, 3, 200 })
            counter.Add(hash);
        foreach (var hash in new byte[] { 2, 2, 200 })
            counter.AddOther(hash);

        Assert.True(counter.IsSampled);
        Assert.Equal((6, 4, 2), (counter.AllRows, counter.Rows, counter.RepeatedRows));
        Assert.Equal((2, 2, 1), (counter.OtherRows, counter.SharedOtherRows, counter.MatchedPairs));
    }
}
