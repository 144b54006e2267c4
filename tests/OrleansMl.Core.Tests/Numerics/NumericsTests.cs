using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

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
    public void The_hash_of_a_position_is_that_output_of_the_generator()
    {
        var random = new SplitMix64(0);

        Assert.Equal(0xE220A8397B1DCDAF, SplitMix64.Hash(0));
        for (var position = 0UL; position < 10; position++)
            Assert.Equal(random.Next(), SplitMix64.Hash(position));
    }

    [Fact]
    public void The_dense_solvers_agree()
    {
        double[] expected = [1, -2];

        var inverse = Matrices.Invert([
            [4, 2],
            [2, 3],
        ]);
        double[][] solutions =
        [
            Matrices.Solve(
                new double[,]
                {
                    { 4, 2 },
                    { 2, 3 },
                },
                [0, -4]
            )!,
            Matrices.Eliminate([
                [4, 2, 0],
                [2, 3, -4],
            ]),
            [.. inverse.Select(row => Matrices.Dot(row, [0, -4]))],
        ];

        Assert.All(solutions, solution =>
            Assert.Equal(expected, solution.Select(value => Math.Round(value, 12)))
        );
    }

    [Theory]
    [InlineData(-9_999, true, true)]
    [InlineData(65_535, true, true)]
    [InlineData(999.9, true, true)]
    [InlineData(-32_768, true, true)]
    [InlineData(32_768, true, false)]
    [InlineData(-1, true, false)]
    [InlineData(-127, false, true)]
    [InlineData(-99.5, false, true)]
    [InlineData(4_294_967_295, false, true)]
    [InlineData(99, false, false)]
    public void Tables_and_devices_have_their_own_sentinels(
        double value,
        bool inTable,
        bool ofDevice
    ) =>
        Assert.Equal(
            (inTable, ofDevice),
            (Sentinels.Include(value), Sentinels.IsDeviceError(value))
        );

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
