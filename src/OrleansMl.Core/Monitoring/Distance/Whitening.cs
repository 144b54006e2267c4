using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>Maps points so that the Euclidean distance between them is their Mahalanobis distance. Immutable.</summary>
/// <remarks>
/// With the Cholesky decomposition Σ = LLᵀ of the covariance matrix, the squared Mahalanobis distance dᵀΣ⁻¹d is the squared length of L⁻¹d.
/// Each point is therefore transformed once, by forward substitution, and a search for neighbors needs only Euclidean distances. The ridge
/// keeps Σ positive definite when columns are collinear, as one-hot columns are, and limits how far a small step against a strong correlation
/// can be.
/// </remarks>
internal sealed class Whitening
{
    // The rows of the lower Cholesky factor L of the covariance matrix.
    private readonly double[][] _factor;

    /// <summary>Fits the covariance of some points, with a positive ridge added to each variance.</summary>
    public Whitening(IReadOnlyList<float[]> points, IReadOnlyList<double> ridges)
    {
        var columns = new double[ridges.Count][];
        _factor = new double[ridges.Count][];
        for (var i = 0; i < columns.Length; i++)
        {
            double[] column = [.. points.Select(point => (double)point[i])];
            columns[i] = column;
            TensorPrimitives.Subtract(column, column.Average(), column);

            var row = new double[i + 1];
            _factor[i] = row;
            for (var j = 0; j <= i; j++)
            {
                var covariance = TensorPrimitives.Dot<double>(column, columns[j]) / points.Count;
                var rest = covariance - Dot(row, _factor[j], j);
                row[j] = j < i ? rest / _factor[j][j] : Math.Sqrt(rest + ridges[i]);
            }
        }
    }

    /// <summary>Replaces a point x with L⁻¹x.</summary>
    public void Apply(float[] point)
    {
        var solved = new double[point.Length];
        for (var i = 0; i < point.Length; i++)
        {
            solved[i] = (point[i] - Dot(_factor[i], solved, i)) / _factor[i][i];
            point[i] = (float)solved[i];
        }
    }

    /// <summary>Splits the squared distance between two whitened points into one term per original coordinate.</summary>
    public double[] Contributions(float[] point, float[] other)
    {
        double[] difference = [.. point.Zip(other, (a, b) => (double)a - b)];
        double[] solved = [.. difference];
        Matrices.SubstituteBack(_factor, solved);
        return [.. solved.Select((value, i) => value * Dot(_factor[i], difference, i + 1))];
    }

    private static double Dot(double[] a, double[] b, int length) =>
        TensorPrimitives.Dot<double>(a.AsSpan(0, length), b.AsSpan(0, length));
}
