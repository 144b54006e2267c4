using System.Numerics;
using System.Runtime.Intrinsics;
using OrleansMl.Engines.Torch.Cpu;

namespace OrleansMl.Engines.Torch.Tests.Cpu;

public sealed class MatrixMultiplierTests
{
    // Small integers make every sum exact, whatever its order.
    [Theory]
    [InlineData(1, 1, 1, 1.0)]
    [InlineData(7, 9, 32, 1.0)]
    [InlineData(13, 64, 16, 0.1)]
    [InlineData(300, 83, 70, 1.0)]
    [InlineData(300, 83, 97, 0.1)]
    [InlineData(20, 200, 128, 0.4)]
    public void Products_are_exact_for_any_shape_layout_density_and_vector_width(
        int rows,
        int depth,
        int columns,
        double density
    )
    {
        using var workspace = new Workspace(long.MaxValue);
        var multiplier = new MatrixMultiplier(workspace);
        var random = new Random(1);
        foreach (var isTransposed in (bool[])[false, true])
        {
            var (left, leftValues) = Create(rows, depth, density, isTransposed);
            var (right, rightValues) = Create(depth, columns, 1, !isTransposed);
            var (target, expected) = Create(rows, columns, 1, isTransposed: false);
            for (var i = 0; i < expected.Length; i++)
            {
                var (row, column) = Math.DivRem(i, columns);
                for (var k = 0; k < depth; k++)
                    expected[i] +=
                        2 * leftValues[(row * depth) + k] * rightValues[(k * columns) + column];
            }

            multiplier.Multiply<Avx512Width, Vector512<float>>(left, right, target, target);
            multiplier.Multiply<DefaultWidth, Vector<float>>(left, right, target, target);

            Assert.Equal(expected, target.Buffer.Span);
        }

        (Matrix, float[]) Create(int height, int width, double nonzero, bool isTransposed)
        {
            var matrix = isTransposed
                ? new Activations(workspace, width, height, 1, 1).Values(width).Transposed
                : new Activations(workspace, height, width, 1, 1).Values(height);
            var values = new float[height * width];
            for (var i = 0; i < values.Length; i++)
            {
                values[i] = random.NextDouble() < nonzero ? random.Next(-9, 10) : 0;
                var at = (i / width * matrix.RowStride) + (i % width * matrix.ColumnStride);
                matrix.Buffer.Span[(int)at] = values[i];
            }
            return (matrix, values);
        }
    }
}
