using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Tests;

public sealed class KeySumsTests
{
    private const int MaxTerms = 26;
    private const int Events = 40;
    private const double Retention = 0.9;

    [Fact]
    public void The_weights_solve_the_ridge_regression_for_every_number_of_terms()
    {
        var random = new Random(1);
        for (var terms = 1; terms <= MaxTerms; terms++)
        {
            double[] means = [0, .. Draw(terms - 1)];
            var scales = new double[NormalEquations.StrideOf(terms)];
            Draw(terms).CopyTo(scales, 0);
            var precisions = Draw(terms);
            var targets = Draw(Events);
            var rows = Array.ConvertAll(targets, double[] (_) => [1, .. Draw(terms - 1)]);
            var sums = KeySums.Create(terms);
            foreach (var (row, target) in rows.Zip(targets))
                KeySums.Add(sums, row, weight: 1, target, Retention);

            var equations = new NormalEquations(terms, new double[NormalEquations.CellsFor(terms)]);
            var weights = new double[terms];
            KeySums.Standardize(sums, means, scales, equations);
            equations.Eliminate(precisions);
            equations.Solve(weights);

            var gradient = weights.Select((weight, j) => weight * precisions[j]).ToArray();
            foreach (var (i, row) in rows.Index())
            {
                var values = row.Select((value, j) => (value - means[j]) * scales[j]).ToArray();
                var error = values.Select((value, j) => value * weights[j]).Sum() - targets[i];
                for (var j = 0; j < terms; j++)
                    gradient[j] += Math.Pow(Retention, Events - 1 - i) * error * values[j];
            }
            Assert.All(gradient, slope => Assert.Equal(0, slope, 1e-10));
        }

        double[] Draw(int count) =>
            [.. Enumerable.Range(0, count).Select(_ => 0.5 + random.NextDouble())];
    }
}
