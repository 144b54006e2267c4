namespace OrleansMl.Core.Datasets.Counting;

/// <summary>Counts strings. Readers return one instance for a repeated value, so a recent one is found without hashing it. Not thread-safe.</summary>
internal sealed class TextCounts
{
    private const int RecentSlots = 256;
    private const int MinCountToCache = 16;

    private readonly Dictionary<string, Entry> _entries = [];
    private Entry?[]? _recent;

    public int Count => _entries.Count;

    /// <summary>Counts a value if it is known.</summary>
    public bool TryIncrement(string value)
    {
        var slot = SlotOf(value);
        if (_recent?[slot] is { } recent && ReferenceEquals(recent.Instance, value))
        {
            recent.Count++;
            return true;
        }

        if (!_entries.TryGetValue(value, out var entry))
            return false;

        if (++entry.Count % MinCountToCache == 0)
        {
            entry.Instance = value;
            _recent ??= new Entry?[RecentSlots];
            _recent[slot] = entry;
        }
        return true;
    }

    public void Add(string value) => _entries.Add(value, new());

    public IEnumerable<(string Value, long Count)> GetCounts() =>
        _entries.Select(entry => (entry.Key, entry.Value.Count));

    private static int SlotOf(string value) =>
        value.Length < 2
            ? 0
            : (value[^1] + (value[^2] * 11) + (value[0] * 37) + value.Length) % RecentSlots;

    private sealed class Entry
    {
        public long Count { get; set; } = 1;

        public string? Instance { get; set; }
    }
}
