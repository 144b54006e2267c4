namespace OrleansMl.Core.Validation;

/// <summary>Counts equal rows by their hashes. Past so many different ones, those of a half of all hashes are followed, then of a quarter, and so on.</summary>
internal sealed class RepeatedRows
{
    private const int MostHashes = 1 << 20;

    private Dictionary<ulong, int> _counts = [];
    private int _shift = 64;

    /// <summary>Rows whose hashes are followed.</summary>
    public long Rows { get; private set; }

    /// <summary>Those of them that equal another one.</summary>
    public long Shared => _counts.Values.Where(count => count > 1).Sum(count => (long)count);

    /// <summary>How likely two rows are equal; never 0.</summary>
    public double Likeness =>
        (2 + _counts.Values.Sum(count => count * (count - 1.0))) / Math.Max(2, (double)Rows * Rows);

    public bool Has(ulong hash) => _counts.ContainsKey(hash);

    /// <summary>Adds a row; true where an equal one is known.</summary>
    public bool Add(ulong hash)
    {
        if (!Follows(hash))
            return false;
        Rows++;
        var earlier = _counts.GetValueOrDefault(hash);
        _counts[hash] = earlier + 1;
        if (_counts.Count <= MostHashes)
            return earlier > 0;
        _shift--;
        _counts = _counts.Where(pair => Follows(pair.Key)).ToDictionary();
        Rows = _counts.Values.Sum(count => (long)count);
        return earlier > 0;
    }

    /// <summary>How many of so many rows, drawn from these, would equal an earlier one.</summary>
    public double RepeatedOf(long rows)
    {
        if (Rows == 0)
            return 0;
        var share = Math.Min(1, (double)rows / Rows);
        // A row that is there c times is drawn with the probability 1 − (1 − share)^c.
        var different = _counts
            .Values.GroupBy(count => count)
            .Sum(group => group.Count() * (1 - Math.Pow(1 - share, group.Key)));
        return Math.Max(0, (share * Rows) - different);
    }

    private bool Follows(ulong hash) => _shift == 64 || hash >> _shift == 0;
}
