using System.Numerics.Tensors;

namespace OrleansMl.Core.Numerics;

/// <summary>
/// Dense linear algebra for small symmetric positive definite systems, such as normal equations. Every sum has a fixed order, because
/// vectorized sums differ between CPUs and a round must not (invariant 6). Such systems are stable without pivoting, so no method
/// exchanges rows. The methods round differently, so a caller that switches between them changes the last digits of its results.
/// </summary>
public static class Matrices
{
    /// <summary>The fraction of the largest diagonal element that is added to all, at first, if rounding has made a matrix indefinite.</summary>
    private const double FirstRidge = 1e-9;
    private const int RidgeGrowth = 10;
    private const int MaxAttempts = 14;

    public static double Dot(ReadOnlySpan<double> one, ReadOnlySpan<double> other)
    {
        var sum = 0.0;
        for (var i = 0; i < one.Length; i++)
            sum += one[i] * other[i];
        return sum;
    }

    public static double[] Multiply(double[,] matrix, double[] vector)
    {
        var product = new double[vector.Length];
        for (var i = 0; i < vector.Length; i++)
        for (var j = 0; j < vector.Length; j++)
            product[i] += matrix[i, j] * vector[j];
        return product;
    }

    /// <summary>Solves a symmetric system from its lower triangle. Returns null if the matrix is far from positive definite.</summary>
    /// <remarks>
    /// The Cholesky decomposition A = LLᵀ reduces the system to a forward and a back substitution. If a pivot is not positive, the
    /// decomposition starts again with a ridge on the diagonal, which grows tenfold with each attempt.
    /// </remarks>
    public static double[]? Solve(double[,] matrix, double[] right)
    {
        var largest = Enumerable.Range(0, right.Length).Max(i => Math.Abs(matrix[i, i]));
        var ridge = 0.0;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (Factor(matrix, ridge) is { } lower)
                return Substitute(lower, right);
            ridge = Math.Max(FirstRidge * largest, RidgeGrowth * ridge);
        }

        return null;
    }

    /// <summary>Solves a positive definite system by Gauss-Jordan elimination, which overwrites it.</summary>
    /// <param name="rows">The augmented matrix: each row ends with its right-hand side.</param>
    public static double[] Eliminate(double[][] rows)
    {
        var size = rows.Length;
        for (var pivot = 0; pivot < size; pivot++)
        {
            for (var i = 0; i < size; i++)
            {
                var factor = i == pivot ? 0 : rows[i][pivot] / rows[pivot][pivot];
                for (var j = pivot; j <= size; j++)
                    rows[i][j] -= factor * rows[pivot][j];
            }
        }
        return [.. rows.Select((row, i) => row[size] / row[i])];
    }

    /// <summary>Replaces a positive definite matrix with its inverse, by Gauss-Jordan elimination, and returns it.</summary>
    public static double[][] Invert(double[][] matrix)
    {
        for (var i = 0; i < matrix.Length; i++)
        {
            var pivot = matrix[i][i];
            matrix[i][i] = 1;
            TensorPrimitives.Divide(matrix[i], pivot, matrix[i]);
            for (var j = 0; j < matrix.Length; j++)
            {
                if (j == i)
                    continue;
                var factor = matrix[j][i];
                matrix[j][i] = 0;
                TensorPrimitives.MultiplyAdd<double>(matrix[i], -factor, matrix[j], matrix[j]);
            }
        }
        return matrix;
    }

    /// <summary>Replaces b with the solution of Lᵀx = b.</summary>
    /// <param name="lower">The rows of the lower triangular matrix L.</param>
    public static void SubstituteBack(double[][] lower, double[] values)
    {
        for (var i = values.Length - 1; i >= 0; i--)
        {
            values[i] /= lower[i][i];
            for (var j = 0; j < i; j++)
                values[j] -= lower[i][j] * values[i];
        }
    }

    private static double[][]? Factor(double[,] matrix, double ridge)
    {
        var lower = new double[matrix.GetLength(0)][];
        for (var i = 0; i < lower.Length; i++)
        {
            var row = new double[i + 1];
            lower[i] = row;
            for (var j = 0; j < i; j++)
                row[j] = (matrix[i, j] - Dot(row.AsSpan(0, j), lower[j])) / lower[j][j];

            var pivot = matrix[i, i] + ridge - Dot(row, row);
            if (pivot is not > 0)
                return null;
            row[i] = Math.Sqrt(pivot);
        }
        return lower;
    }

    private static double[] Substitute(double[][] lower, double[] right)
    {
        double[] x = [.. right];
        for (var i = 0; i < x.Length; i++)
            x[i] = (x[i] - Dot(x.AsSpan(0, i), lower[i])) / lower[i][i];
        SubstituteBack(lower, x);
        return x;
    }
}
