using System.Runtime.InteropServices;

namespace OrleansMl.Core.Datasets.Splitting.Repeats;

/// <summary>Counts rows by hash. When full, it forgets the rarest ones. Not thread-safe.</summary>
public sealed class OccurrenceCounter(int capacity = OccurrenceCounter.DefaultCapacity)
{
    /// <summary>About 38 MB.</summary>
    private const int DefaultCapacity = 1_300_000;

    private readonly Dictionary<ulong, int> _counts = [];

    public long Rows { get; private set; }

    /// <summary>The number of distinct rows; an upper bound unless <see cref="IsExact"/>.</summary>
    public long DistinctRows { get; private set; }

    /// <summary>Whether no row was forgotten.</summary>
    public bool IsExact { get; private set; } = true;

    public bool HasRepeats => DistinctRows < Rows;

    /// <summary>Returns how often a row that was added is known to occur.</summary>
    public int CountOf(ulong hash) => _counts.GetValueOrDefault(hash, 1);

    /// <summary>Adds a row, and returns how often it occurred before.</summary>
    public int Add(ulong hash)
    {
        if (_counts.Count > capacity)
            ForgetRarest();

        var earlier = CollectionsMarshal.GetValueRefOrAddDefault(_counts, hash, out _)++;
        Rows++;
        if (earlier == 0)
            DistinctRows++;
        return earlier;
    }

    private void ForgetRarest()
    {
        IsExact = false;
        for (var limit = 1L; _counts.Count > capacity / 2; limit *= 2)
        {
            var kept = _counts.Where(pair => pair.Value > limit).ToArray();
            _counts.Clear();
            foreach (var (hash, count) in kept)
                _counts.Add(hash, count);
        }
    }
}
