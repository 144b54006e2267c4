using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Fits a decision tree on one ordered input, which cuts its range into intervals.</summary>
internal sealed class SingleInputTree
{
    /// <summary>A cut must remove this fraction of the total squared error.</summary>
    private const double MinGain = 1e-4;

    /// <summary>A cut must remove this many times the error of an average row of its interval; noise rarely does.</summary>
    private const double MinGainInRows = 4;

    private readonly double[] _input;
    private readonly Outcome _outcome;
    private readonly List<double> _cuts = [];
    private double? _totalError;

    private SingleInputTree(double[] input, Outcome outcome)
    {
        _input = input;
        _outcome = outcome;
    }

    /// <summary>Returns the cuts in ascending order.</summary>
    /// <param name="input">Each row's input.</param>
    /// <param name="sortedRows">The rows to fit on, in ascending order of the input.</param>
    /// <param name="depth">The tree's maximum depth.</param>
    public static List<double> Fit(double[] input, Outcome outcome, int[] sortedRows, int depth)
    {
        var tree = new SingleInputTree(input, outcome);
        tree.Grow(sortedRows, depth);
        return tree._cuts;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Grow(ReadOnlySpan<int> rows, int depth)
    {
        if (depth == 0 || rows.Length < 2)
            return;

        var left = new Side(_outcome);
        var right = new Side(_outcome);
        var squares = 0.0;
        foreach (var row in rows)
        {
            right.Add(row, 1);
            squares += _outcome.Weights[row] * _outcome.Values[row] * _outcome.Values[row];
        }
        var explained = right.Explained;
        var error = squares - explained;
        _totalError ??= error;
        if (error <= MinGain * _totalError)
            return;

        var cut = 0;
        var bestGain = Math.Max(
            MinGain * _totalError.Value,
            MinGainInRows * error / Math.Max(rows.Length, 2 * MinGainInRows)
        );
        for (var i = 1; i < rows.Length; i++)
        {
            left.Add(rows[i - 1], 1);
            right.Add(rows[i - 1], -1);
            var gain = left.Explained + right.Explained - explained;
            if (gain > bestGain && _input[rows[i - 1]] < _input[rows[i]])
            {
                cut = i;
                bestGain = gain;
            }
        }
        if (cut == 0)
            return;

        Grow(rows[..cut], depth - 1);
        _cuts.Add((_input[rows[cut - 1]] / 2) + (_input[rows[cut]] / 2));
        Grow(rows[cut..], depth - 1);
    }

    /// <summary>The rows on one side of a cut.</summary>
    private sealed class Side(Outcome outcome)
    {
        private readonly double[] _sums = new double[outcome.SlotCount];
        private double _squaredSums;
        private double _weight;

        /// <summary>The part of the sum of squares that the side's mean explains.</summary>
        public double Explained => _squaredSums / _weight;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(int row, int sign)
        {
            var weight = sign * outcome.Weights[row];
            var change = weight * outcome.Values[row];
            ref var sum = ref _sums[outcome.Slots[row]];
            _squaredSums += change * ((2 * sum) + change);
            sum += change;
            _weight += weight;
        }
    }
}
