using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>A Bayesian linear regression with a free intercept, whose penalty maximizes the marginal likelihood.</summary>
/// <param name="Weights">In raw units. The first is the intercept.</param>
/// <param name="Variance">The variance of the fitted value at the means.</param>
/// <param name="Deviance">Compares fits to the same rows; lower is better.</param>
internal sealed record RidgeFit(double[] Weights, double Variance, double Deviance)
{
    private const double MinRelativeDeviation = 1e-6;
    private const double MinUnexplained = 1e-12;
    private const double MinSquares = 1e-200;

    // A smaller penalty must be clearly better, because few rows fit many terms by chance.
    private const double MinImprovement = 1;
    private static readonly double[] Penalties = [1e12, 100, 10, 1, 0.03, 1e-5];

    /// <param name="rows">The first term of each is 1.</param>
    /// <param name="population">The <see cref="KeySums"/> whose means and deviations standardize the terms.</param>
    public static RidgeFit Of(
        IReadOnlyList<(double[] Terms, double Value, double Weight)> rows,
        double[] population
    )
    {
        var size = rows[0].Terms.Length;
        var means = new double[size];
        var scales = new double[size];
        scales[0] = 1;
        for (var j = 1; j < size; j++)
        {
            means[j] = KeySums.Mean(population, j);
            var deviation = KeySums.Deviation(population, j);
            scales[j] = deviation > MinRelativeDeviation * Math.Abs(means[j]) ? 1 / deviation : 0;
        }

        var level = rows.Average(row => row.Value);
        var sums = KeySums.Create(size);
        var standardized = new double[size];
        var squares = 0.0;
        foreach (var (terms, value, weight) in rows)
        {
            for (var j = 0; j < size; j++)
                standardized[j] = (terms[j] - means[j]) * scales[j];
            KeySums.Add(sums, standardized, weight, weight * (value - level));
            squares += weight * (value - level) * (value - level);
        }

        var best = Penalties
            .Select(penalty => Solve(sums, size, squares, rows.Count, penalty))
            .Aggregate((kept, fit) => fit.Deviance < kept.Deviance - MinImprovement ? fit : kept);
        best.Weights[0] += level;
        for (var j = 1; j < size; j++)
        {
            best.Weights[j] *= scales[j];
            best.Weights[0] -= best.Weights[j] * means[j];
        }
        return best;
    }

    private static RidgeFit Solve(
        double[] sums,
        int size,
        double squares,
        int count,
        double penalty
    )
    {
        var equations = new NormalEquations(
            size,
            stackalloc double[NormalEquations.CellsFor(size)]
        );
        Span<double> precisions = stackalloc double[size];
        precisions[1..].Fill(penalty);
        for (var k = 0; k < size; k++)
        {
            for (var j = k; j < size; j++)
                equations[k][j] = sums[KeySums.Cell(j, k)];
            equations[k].Slice(size, 2).Fill(sums[KeySums.Triangle(size) + k]);
        }

        var (explained, _) = equations.Eliminate(precisions);
        var unexplained = Math.Max(squares - explained, MinUnexplained * squares) + MinSquares;
        var deviance = (count - 1) * Math.Log(unexplained);
        for (var k = 1; k < size; k++)
            deviance -= Math.Log(equations[k][k] * penalty);

        var weights = new double[size];
        Span<double> variance = stackalloc double[1];
        equations.Solve(weights);
        equations.ComputeVariances(variance);
        return new(weights, variance[0] * unexplained / Math.Max(1, count - 1), deviance);
    }
}
