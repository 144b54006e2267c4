using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Ridge regressions of each column on all others, fitted to the reference rows. One inverse G of XᵀX + λ yields them all: column B's residual
/// is (XG)_B times the inverse of G_BB. Reference rows get leave-one-out predictions, so they are comparable with new rows.
/// </summary>
internal static class MutualRegression
{
    /// <summary>Predicts each column's features from the other columns.</summary>
    /// <param name="before">The number of leading rows to fit on.</param>
    /// <param name="ridge">λ.</param>
    public static IEnumerable<double[][]> Predict(
        IReadOnlyList<ColumnFeatures> columns,
        int before,
        double ridge
    )
    {
        double[][] x = [.. columns.SelectMany(column => column.Values)];
        var inverse = Array.ConvertAll(x, _ => new double[x.Length]);
        for (var i = 0; i < x.Length; i++)
        {
            for (var j = 0; j <= i; j++)
            {
                var product = TensorPrimitives.Dot<double>(
                    x[i].AsSpan(0, before),
                    x[j].AsSpan(0, before)
                );
                inverse[j][i] = product;
                inverse[i][j] = product;
            }
            inverse[i][i] += ridge;
        }
        var z = Multiply(Matrices.Invert(inverse), x);
        var leverage = RowProducts(z, x);
        var first = 0;
        foreach (var column in columns)
        {
            var own = first..(first + column.Values.Count);
            first += column.Values.Count;
            var left = Multiply(Matrices.Invert([.. inverse[own].Select(row => row[own])]), z[own]);
            var ownLeverage = RowProducts(left, z[own]);
            for (var i = 0; i < left.Length; i++)
            {
                for (var row = 0; row < before; row++)
                    left[i][row] /= 1 - (1.0 / before) - leverage[row] + ownLeverage[row];
                TensorPrimitives.Subtract(column.Values[i], left[i], left[i]);
            }
            yield return left;
        }
    }

    /// <summary>Computes each row's dot product over the features.</summary>
    public static double[] RowProducts(double[][] one, double[][] other)
    {
        var sums = new double[one[0].Length];
        for (var i = 0; i < one.Length; i++)
            TensorPrimitives.MultiplyAdd<double>(one[i], other[i], sums, sums);
        return sums;
    }

    private static double[][] Multiply(double[][] weights, double[][] aspects) =>
        Array.ConvertAll(weights, row =>
        {
            var sums = new double[aspects[0].Length];
            for (var i = 0; i < row.Length; i++)
                TensorPrimitives.MultiplyAdd<double>(aspects[i], row[i], sums, sums);
            return sums;
        });
}
