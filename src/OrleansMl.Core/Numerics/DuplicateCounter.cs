using System.Numerics;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Numerics;

/// <summary>
/// Counts duplicate rows within a table, and between it and another table, by hash. The caller's hash defines which rows are equal.
/// Not thread-safe.
/// </summary>
/// <remarks>
/// This is adaptive distinct sampling. When the table of counts is full, the largest admitted hash is halved, which drops about half of the
/// distinct rows. Whether a row is kept depends only on its hash, so the number of its copies stays exact, and fractions within the sample
/// estimate those of the whole table.
/// </remarks>
/// <param name="capacity">
/// The most distinct rows to keep. Beyond it, only small hashes are counted: a random sample with either all copies of a row or none.
/// </param>
internal sealed class DuplicateCounter<THash>(int capacity = int.MaxValue)
    where THash : IBinaryInteger<THash>, IUnsignedNumber<THash>
{
    private Dictionary<THash, (int Own, int Other)> _counts = [];
    private THash _maxHash = THash.AllBitsSet;

    public bool IsSampled => _maxHash != THash.AllBitsSet;

    /// <summary>The table's rows, including those outside the sample. All other counts refer to the sample.</summary>
    public long AllRows { get; private set; }

    public long Rows { get; private set; }

    public long OtherRows => Sum(count => count.Other);

    /// <summary>The distinct rows of both tables together.</summary>
    public int DistinctRows => _counts.Count;

    /// <summary>The table's rows that equal another of its rows, including the first of them.</summary>
    public long RepeatedRows => Sum(count => count.Own > 1 ? count.Own : 0);

    /// <summary>The other table's rows that also occur in this one.</summary>
    public long SharedOtherRows => Sum(count => count.Own > 0 ? count.Other : 0);

    /// <summary>The pairs of equal rows from both tables, if each row is matched at most once.</summary>
    public long MatchedPairs => Sum(count => Math.Min(count.Own, count.Other));

    /// <summary>The probability that two of the table's rows are equal, smoothed so that it is never 0.</summary>
    public double MatchProbability =>
        (2 + _counts.Values.Sum(count => count.Own * (count.Own - 1.0)))
        / Math.Max(2, (double)Rows * Rows);

    public bool Contains(THash hash) => _counts.GetValueOrDefault(hash).Own > 0;

    public bool IsInBoth(THash hash) => _counts.GetValueOrDefault(hash) is (> 0, > 0);

    /// <summary>Adds a row of the table, and returns whether it is known to repeat an earlier one.</summary>
    public bool Add(THash hash)
    {
        AllRows++;
        if (hash > _maxHash)
            return false;

        Rows++;
        var copies = ++CollectionsMarshal.GetValueRefOrAddDefault(_counts, hash, out _).Own;
        HalveIfFull();
        return copies > 1;
    }

    public void AddOther(THash hash)
    {
        if (hash > _maxHash)
            return;

        CollectionsMarshal.GetValueRefOrAddDefault(_counts, hash, out _).Other++;
        HalveIfFull();
    }

    /// <summary>Returns how many rows are expected to repeat an earlier one in a random subset of the table with this size.</summary>
    public double ExpectedRepeats(long rows)
    {
        if (Rows == 0)
            return 0;

        // A row with c copies is drawn with the probability 1 − (1 − fraction)^c.
        var fraction = Math.Min(1, (double)rows / Rows);
        var distinct = _counts
            .Values.CountBy(count => count.Own)
            .Sum(group => group.Value * (1 - Math.Pow(1 - fraction, group.Key)));
        return Math.Max(0, (fraction * Rows) - distinct);
    }

    private long Sum(Func<(int Own, int Other), long> rows) => _counts.Values.Sum(rows);

    private void HalveIfFull()
    {
        if (_counts.Count <= capacity)
            return;

        _maxHash >>= 1;
        _counts = _counts.Where(pair => pair.Key <= _maxHash).ToDictionary();
        Rows = Sum(count => count.Own);
    }
}
