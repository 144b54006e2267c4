using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>The sums of a least-squares regression, divided by the variance of its errors.</summary>
internal sealed class NormalEquations(int terms)
{
    /// <summary>Keeps the equations solvable if terms are collinear.</summary>
    private const double Ridge = 1e-6;

    /// <summary>The products of the terms with each other.</summary>
    public double[][] Gram { get; } =
    [.. Enumerable.Range(0, terms).Select(_ => new double[terms])];

    /// <summary>The products of the terms with the target.</summary>
    public double[] Moments { get; } = new double[terms];

    /// <summary>Sums the products at the positions without a gap.</summary>
    public static double Dot(double[] one, double[] other)
    {
        var sum = 0.0;
        for (var i = 0; i < one.Length; i++)
            sum += one[i] * other[i] is not double.NaN and var product ? product : 0;
        return sum;
    }

    public void Add(NormalEquations other, double weight)
    {
        for (var i = 0; i < terms; i++)
        {
            Moments[i] += weight * other.Moments[i];
            for (var j = 0; j < terms; j++)
                Gram[i][j] += weight * other.Gram[i][j];
        }
    }

    /// <summary>Returns the most likely coefficients under independent normal priors.</summary>
    public double[] Solve(double[] means, double[] variances)
    {
        var rows = new double[terms][];
        for (var i = 0; i < terms; i++)
        {
            rows[i] = [.. Gram[i], Moments[i] + (means[i] / variances[i])];
            rows[i][i] += (Ridge * rows[i][i]) + (1 / variances[i]);
        }
        return Matrices.Eliminate(rows);
    }
}
