using System.Runtime.InteropServices;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>Groups distinct rows by their values in some columns.</summary>
internal sealed class RowGrouping
{
    private readonly int[] _first;

    /// <param name="keys">For each row, a hash of its values in these columns.</param>
    public RowGrouping(ulong[] keys)
    {
        _first = new int[keys.Length];
        var firstRows = new Dictionary<ulong, int>();
        for (var row = 0; row < keys.Length; row++)
        {
            ref var first = ref CollectionsMarshal.GetValueRefOrAddDefault(
                firstRows,
                keys[row],
                out var exists
            );
            if (!exists)
                first = row;
            _first[row] = first;
        }
        Groups = firstRows.Count;
    }

    public int Groups { get; }

    /// <summary>Returns for each row the sum of the weights of the other rows in its group.</summary>
    public double[] SumOthers(double[] weights)
    {
        var sums = new double[weights.Length];
        for (var row = 0; row < weights.Length; row++)
            sums[_first[row]] += weights[row];

        // Backwards, because a group's sum is stored at its first row.
        for (var row = weights.Length - 1; row >= 0; row--)
            sums[row] = sums[_first[row]] - weights[row];
        return sums;
    }

    /// <summary>Estimates the probability that two distinct rows are in one group, smoothed so that it is never 0.</summary>
    public double MatchProbability(double[] weights)
    {
        var total = weights.Sum();
        var onePair = weights.Average(weight => weight * weight);
        var matching = SumOthers(weights).Zip(weights, (others, own) => others * own).Sum();
        return (matching + onePair) / (weights.Sum(own => own * (total - own)) + onePair);
    }

    /// <summary>Checks whether the other grouping's columns are functionally dependent on these.</summary>
    public bool Determines(RowGrouping other)
    {
        if (other.Groups > Groups)
            return false;
        for (var row = 0; row < _first.Length; row++)
        {
            if (other._first[row] != other._first[_first[row]])
                return false;
        }
        return true;
    }
}
