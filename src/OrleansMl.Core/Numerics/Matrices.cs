namespace OrleansMl.Core.Numerics;

/// <summary>Linear algebra in a fixed order of scalar operations, because vectorized sums differ between CPUs and a round must not (invariant 6).</summary>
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

    /// <summary>Solves a symmetric system by Cholesky's method, from its lower triangle. Returns null if the matrix is far from positive definite.</summary>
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
        for (var i = x.Length - 1; i >= 0; i--)
        {
            x[i] /= lower[i][i];
            for (var j = 0; j < i; j++)
                x[j] -= lower[i][j] * x[i];
        }
        return x;
    }
}
