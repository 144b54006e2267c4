using OrleansMl.Client.Federated.Training;

namespace OrleansMl.Client.Tests.Federated;

public sealed class DenseKernelsTests
{
    /// <summary>Around the sizes of tiles and blocks: 2 and 4 rows, 8 and 32 columns, 16 deep, 256 wide.</summary>
    public static TheoryData<int, int, int> Sizes()
    {
        var all = new TheoryData<int, int, int>();
        foreach (var length in (int[])[1, 7, 8, 33, 64, 255, 301])
        foreach (var (rows, depth) in ((int, int)[])[(1, 1), (2, 4), (3, 5), (10, 17), (33, 2)])
            all.Add(rows, depth, length);
        return all;
    }

    [Theory]
    [MemberData(nameof(Sizes))]
    public void Every_row_is_multiplied_with_every_other(int lefts, int rights, int length)
    {
        var random = new Random(lefts * rights + length);
        var left = SmallModel.Numbers(random, lefts * length, 2);
        var right = SmallModel.Numbers(random, rights * length, 2);
        var into = new float[lefts * rights];

        DenseKernels.Multiply(left, right, length, into);

        for (var e = 0; e < lefts; e++)
        for (var o = 0; o < rights; o++)
        {
            var expected = 0.0;
            for (var i = 0; i < length; i++)
                expected += (double)left[e * length + i] * right[o * length + i];
            Assert.Equal(expected, into[e * rights + o], 1e-4);
        }
    }

    [Theory]
    [MemberData(nameof(Sizes))]
    public void Rows_are_added_with_factors_in_either_layout(int rows, int depth, int length)
    {
        var random = new Random(rows * depth + length);
        var factors = SmallModel.Numbers(random, rows * depth, 2);
        var from = SmallModel.Numbers(random, depth * length, 2);
        var start = SmallModel.Numbers(random, rows * length, 2);
        var (along, across) = ((float[])[.. start], (float[])[.. start]);

        DenseKernels.Accumulate(factors, depth, 1, from, length, along);
        DenseKernels.Accumulate(factors, 1, rows, from, length, across);

        for (var r = 0; r < rows; r++)
        for (var i = 0; i < length; i++)
        {
            var (first, second) = ((double)start[r * length + i], (double)start[r * length + i]);
            for (var k = 0; k < depth; k++)
            {
                first += (double)factors[r * depth + k] * from[k * length + i];
                second += (double)factors[k * rows + r] * from[k * length + i];
            }
            Assert.Equal(first, along[r * length + i], 1e-4);
            Assert.Equal(second, across[r * length + i], 1e-4);
        }
    }
}
