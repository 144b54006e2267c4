namespace OrleansMl.Core.Datasets.Counting;

/// <summary>Counts strings. Readers return one instance for a repeated value, so a recent one is found without hashing it. Not thread-safe.</summary>
internal sealed class TextCounts
{
    private const int RecentSlots = 256;
    private const int MinCountToCache = 16;

    private readonly Dictionary<string, int> _indexes = [];
    private long[] _counts = [];
    private (string? Instance, int Index)[]? _recent;

    public int Count => _indexes.Count;

    /// <summary>Counts a value if it is known.</summary>
    public bool TryIncrement(string value)
    {
        var slot = SlotOf(value);
        if (_recent is { } recent && ReferenceEquals(recent[slot].Instance, value))
        {
            _counts[recent[slot].Index]++;
            return true;
        }

        if (!_indexes.TryGetValue(value, out var index))
            return false;

        if (++_counts[index] % MinCountToCache == 0)
        {
            _recent ??= new (string?, int)[RecentSlots];
            _recent[slot] = (value, index);
        }
        return true;
    }

    public void Add(string value)
    {
        if (Count == _counts.Length)
            Array.Resize(ref _counts, (2 * Count) + 1);
        _counts[Count] = 1;
        _indexes.Add(value, Count);
    }

    public IEnumerable<(string Value, long Count)> GetCounts() =>
        _indexes.Select(entry => (entry.Key, _counts[entry.Value]));

    private static int SlotOf(string value) =>
        value.Length < 2
            ? 0
            : (value[^1] + (value[^2] * 11) + (value[0] * 37) + value.Length) % RecentSlots;
}
