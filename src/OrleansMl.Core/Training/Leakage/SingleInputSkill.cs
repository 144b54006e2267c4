using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// Cross-validates a model that has one input. Skill is R² for numbers and the Brier skill score for classes: 0 for a constant
/// prediction and 1 for a perfect one. An identifier gets no skill, because its held-out values were never seen.
/// </summary>
/// <param name="rows">The rows to use.</param>
/// <param name="folds">Each row's fold, below <see cref="Folds"/>.</param>
internal sealed class SingleInputSkill(Outcome outcome, int[] rows, int[] folds)
{
    public const int Folds = 5;

    /// <summary>No check needs to know a skill below this, so most inputs are dismissed after one or two folds.</summary>
    private const double MinSkill = 0.82;

    /// <summary>Scores a lookup table from the input's values to their mean outcome.</summary>
    public Estimate OfLookup(double[] input)
    {
        var (codes, count) = Outcome.Encode(input);
        return Score(_ => (row => codes[row], count));
    }

    /// <summary>Scores a decision tree on an ordered input. Missing values get a leaf of their own.</summary>
    public Estimate OfTree(double[] input, int depth)
    {
        var sorted = RankStatistics.Sort(input, rows);
        return Score(fold =>
        {
            var cuts = SingleInputTree.Fit(
                input,
                outcome,
                Array.FindAll(sorted, row => folds[row] != fold),
                depth
            );
            return (
                row => double.IsNaN(input[row]) ? cuts.Count + 1 : IntervalOf(cuts, input[row]),
                cuts.Count + 2
            );
        });
    }

    private static int IntervalOf(List<double> cuts, double value)
    {
        var place = cuts.BinarySearch(value);
        return place < 0 ? ~place : place;
    }

    private Estimate Score(Func<int, (Func<int, int> LeafOf, int Leaves)> fit)
    {
        var constant = new LeafMeans(outcome, rows, _ => 0, 1);
        var baseline = Array.ConvertAll(rows, row =>
            outcome.Weights[row] * constant.ErrorOf(row)!.Value
        );
        var baselineSum = baseline.Sum();
        if (!(baselineSum > 0))
            return default;

        var errors = new double[rows.Length];
        for (var fold = 0; fold < Folds; fold++)
        {
            var (leafOf, leaves) = fit(fold);
            var model = new LeafMeans(
                outcome,
                Array.FindAll(rows, row => folds[row] != fold),
                leafOf,
                leaves
            );
            for (var i = 0; i < rows.Length; i++)
            {
                if (folds[rows[i]] == fold)
                    errors[i] = outcome.Weights[rows[i]] * model.ErrorOf(rows[i]) ?? baseline[i];
            }
            if (errors.Sum() > (1 - MinSkill) * baselineSum)
                return default;
        }

        // The standard error of a ratio of two sums.
        var ratio = errors.Sum() / baselineSum;
        var deviation = errors
            .Zip(baseline, (error, constantError) => Math.Pow(error - (ratio * constantError), 2))
            .Sum();
        return new Estimate(1 - ratio, Math.Sqrt(deviation) / baselineSum);
    }

    /// <summary>Predicts the mean outcome of a row's leaf.</summary>
    private sealed class LeafMeans
    {
        private readonly Outcome _outcome;
        private readonly Func<int, int> _leafOf;
        private readonly double[] _weights;
        private readonly double[] _squaredSums;

        // Sparse, because there may be thousands of both leaves and classes.
        private readonly Dictionary<long, double> _sums = [];

        public LeafMeans(Outcome outcome, int[] rows, Func<int, int> leafOf, int leaves)
        {
            _outcome = outcome;
            _leafOf = leafOf;
            _weights = new double[leaves];
            _squaredSums = new double[leaves];
            foreach (var row in rows)
            {
                var leaf = leafOf(row);
                var change = outcome.Weights[row] * outcome.Values[row];
                ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(
                    _sums,
                    KeyOf(leaf, row),
                    out _
                );
                _squaredSums[leaf] += change * ((2 * sum) + change);
                sum += change;
                _weights[leaf] += outcome.Weights[row];
            }
        }

        /// <summary>Returns a row's squared error; null if its leaf is empty.</summary>
        public double? ErrorOf(int row)
        {
            var leaf = _leafOf(row);
            var value = _outcome.Values[row];
            var weight = _weights[leaf];
            if (weight == 0)
                return null;

            var predicted = _sums.GetValueOrDefault(KeyOf(leaf, row)) / weight;
            return (value * value)
                - (2 * value * predicted)
                + (_squaredSums[leaf] / (weight * weight));
        }

        private long KeyOf(int leaf, int row) =>
            ((long)leaf * _outcome.SlotCount) + _outcome.Slots[row];
    }
}
