using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search.Probes;

/// <summary>A random forest (Breiman 2001) for a few thousand labels. It needs no tuning, and its votes are a usable measure of uncertainty.</summary>
internal sealed class RandomForest
{
    private const int Trees = 100;
    private const int MaxRowsPerTree = 1_000;
    private const int Leaf = -1;

    private readonly RowFeatures _features;
    private readonly List<Node> _nodes = [];
    private readonly int[] _roots = new int[Trees];
    private readonly int[] _order;
    private readonly int[] _left;
    private readonly int[] _right;
    private readonly float[] _values = new float[MaxRowsPerTree];
    private readonly int[] _labels = new int[MaxRowsPerTree];
    private SplitMix64 _random;

    public RandomForest(
        RowFeatures features,
        IReadOnlyList<LabeledRow> labeled,
        int classes,
        ulong seed
    )
    {
        _features = features;
        _random = new SplitMix64(seed);
        _order = [.. Enumerable.Range(0, features.Width)];
        _left = new int[classes];
        _right = new int[classes];

        var sample = new LabeledRow[Math.Min(labeled.Count, MaxRowsPerTree)];
        for (var tree = 0; tree < Trees; tree++)
        {
            for (var i = 0; i < sample.Length; i++)
                sample[i] = labeled[(int)_random.NextBelow(labeled.Count)];
            _roots[tree] = Grow(sample);
        }
    }

    /// <summary>Adds each class's fraction of the votes, times a weight.</summary>
    public void AddProbabilities(int row, float weight, Span<float> probabilities)
    {
        var values = _features.Dense(row);
        var nodes = CollectionsMarshal.AsSpan(_nodes);
        foreach (var root in _roots)
        {
            var at = root;
            while (nodes[at].Feature != Leaf)
                at = values[nodes[at].Feature] <= nodes[at].Threshold ? at + 1 : nodes[at].Target;
            probabilities[nodes[at].Target] += weight / Trees;
        }
    }

    private int Grow(Span<LabeledRow> rows)
    {
        var at = _nodes.Count;
        if (IsPure(rows) || FindSplit(rows) is not var (feature, threshold))
        {
            // Identical rows with different labels vote in proportion, across the trees.
            _nodes.Add(new Node(Leaf, 0, rows[(int)_random.NextBelow(rows.Length)].Class));
            return at;
        }

        var below = 0;
        for (var i = 0; i < rows.Length; i++)
        {
            if (_features.Dense(rows[i].Row)[feature] > threshold)
                continue;
            (rows[below], rows[i]) = (rows[i], rows[below]);
            below++;
        }

        _nodes.Add(default);
        Grow(rows[..below]);
        var above = Grow(rows[below..]);
        _nodes[at] = new Node(feature, threshold, above);
        return at;
    }

    private static bool IsPure(ReadOnlySpan<LabeledRow> rows)
    {
        foreach (var row in rows)
            if (row.Class != rows[0].Class)
                return false;
        return true;
    }

    // Features that are constant in these rows do not count as tried.
    private (int Feature, float Threshold)? FindSplit(ReadOnlySpan<LabeledRow> rows)
    {
        (int, float)? best = null;
        var bestPurity = double.NegativeInfinity;
        var remaining = (int)Math.Ceiling(Math.Sqrt(_order.Length));
        for (var i = 0; i < _order.Length && remaining > 0; i++)
        {
            var other = i + (int)_random.NextBelow(_order.Length - i);
            (_order[i], _order[other]) = (_order[other], _order[i]);
            if (FindThreshold(rows, _order[i]) is not var (threshold, purity))
                continue;

            remaining--;
            if (purity > bestPurity)
            {
                best = (_order[i], threshold);
                bestPurity = purity;
            }
        }
        return best;
    }

    // The least Gini impurity has the largest sum, over both sides, of the squared class counts divided by the side's size.
    private (float Threshold, double Purity)? FindThreshold(
        ReadOnlySpan<LabeledRow> rows,
        int feature
    )
    {
        var values = _values.AsSpan(0, rows.Length);
        var labels = _labels.AsSpan(0, rows.Length);
        Array.Clear(_left);
        Array.Clear(_right);
        var leftSquares = 0.0;
        var rightSquares = 0.0;
        for (var i = 0; i < rows.Length; i++)
        {
            values[i] = _features.Dense(rows[i].Row)[feature];
            labels[i] = rows[i].Class;
            rightSquares += (2 * _right[labels[i]]++) + 1;
        }
        values.Sort(labels);

        var best = -1;
        var bestPurity = double.NegativeInfinity;
        for (var i = 0; i < rows.Length - 1; i++)
        {
            leftSquares += (2 * _left[labels[i]]++) + 1;
            rightSquares -= (2 * _right[labels[i]]--) - 1;
            var purity = (leftSquares / (i + 1)) + (rightSquares / (rows.Length - i - 1));
            if (values[i] < values[i + 1] && purity > bestPurity)
            {
                best = i;
                bestPurity = purity;
            }
        }
        if (best < 0)
            return null;

        // A random point of the gap makes the votes change gradually across it.
        var low = values[best];
        var high = values[best + 1];
        var threshold = low + ((float)_random.NextDouble() * (high - low));
        return (threshold < high ? threshold : low, bestPurity);
    }

    /// <summary>A split, whose lower branch follows it and whose upper branch is at <paramref name="Target"/>; or a leaf of that class.</summary>
    private readonly record struct Node(int Feature, float Threshold, int Target);
}
