using OrleansMl.Core.Learners;

namespace OrleansMl.Services.Learners;

/// <summary>
/// The keys of one partition that are in memory. Changed keys stay until their checkpoint. Only the range's loop changes or evicts keys,
/// while any thread may load them. Callers hold <see cref="Gate"/> unless a member says otherwise.
/// </summary>
/// <param name="isEmpty">Whether no key is stored yet.</param>
internal sealed class KeyCache(RangeSession session, IKeyStore store, bool isEmpty)
{
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly List<Entry> _changed = [];

    // Until the first eviction of a new range, a key that is not in memory does not exist.
    private bool _isComplete = isEmpty;
    private long _evictions;

    public Lock Gate { get; } = new();

    public long Bytes { get; private set; }

    public long ChangedBytes { get; private set; }

    /// <summary>The timestamp that marks keys as used. The loop advances it, which spares each event a clock reading.</summary>
    public long Now { get; set; }

    /// <summary>The keys that differ from their stored rows.</summary>
    public IEnumerable<StoredKey> Changed => _changed.Select(entry => entry.Row);

    public bool IsChanged(string key) => _entries.GetValueOrDefault(key) is { IsChanged: true };

    /// <summary>Returns a key's state, or null if it must be loaded first.</summary>
    public KeyState? Find(string key)
    {
        if (!_entries.TryGetValue(key, out var entry))
            return _isComplete ? new() : null;

        entry.UsedAt = Now;
        return entry.State;
    }

    /// <summary>Records the new state of a key.</summary>
    public void Change(string key, KeyState state)
    {
        if (!_entries.TryGetValue(key, out var entry))
            _entries[key] = entry = new(key) { UsedAt = Now };

        var growth = state.Bytes - entry.Bytes;
        (entry.State, entry.Bytes) = (state, state.Bytes);
        Bytes += growth;
        ChangedBytes += entry.IsChanged ? growth : entry.Bytes;
        if (!entry.IsChanged)
            _changed.Add(entry);
        entry.IsChanged = true;
    }

    /// <summary>Loads the keys that are not in memory, unless an eviction interferes. Call it without the lock.</summary>
    public async ValueTask LoadAsync(IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        HashSet<string> missing;
        long evictions;
        lock (Gate)
            (missing, evictions) = (
                _isComplete ? [] : [.. keys.Where(key => !_entries.ContainsKey(key))],
                _evictions
            );
        if (missing.Count == 0)
            return;

        // The embedded database blocks its caller, which may be a socket's thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var stored = await store.LoadAsync(session, missing, cancellationToken);
        List<Entry> loaded =
        [
            .. missing.Select(key => new Entry(key)
            {
                State = stored.TryGetValue(key, out var bytes) ? KeyState.Read(bytes) : new(),
            }),
        ];
        lock (Gate)
        {
            // Meanwhile, such a key may have been changed, stored and evicted, which makes the row that was read obsolete.
            if (evictions != _evictions)
                return;

            foreach (var entry in loaded.Where(entry => _entries.TryAdd(entry.Key, entry)))
            {
                (entry.UsedAt, entry.Bytes) = (Now, entry.State.Bytes);
                Bytes += entry.Bytes;
            }
        }
    }

    /// <summary>Serializes the changed keys, sorted so that the database writes neighboring pages. The loop calls it without the lock.</summary>
    public List<(StoredKey Row, byte[] State)> Serialize() =>
        [
            .. _changed
                .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                .Select(entry => (entry.Row, entry.State.ToBytes())),
        ];

    public void MarkStored()
    {
        foreach (var entry in _changed)
            entry.IsChanged = false;
        _changed.Clear();
        ChangedBytes = 0;
    }

    /// <summary>Evicts the stored keys that were last used before a timestamp, and then the least recently used ones down to a size.</summary>
    public void Evict(long usedBefore, long maxBytes)
    {
        var candidates = _entries.Values.Where(entry =>
            !entry.IsChanged && (Bytes > maxBytes || entry.UsedAt < usedBefore)
        );
        foreach (var entry in candidates.OrderBy(entry => entry.UsedAt).ToList())
        {
            if (entry.UsedAt >= usedBefore && Bytes <= maxBytes)
                break;

            _entries.Remove(entry.Key);
            Bytes -= entry.Bytes;
            (_isComplete, _evictions) = (false, _evictions + 1);
        }

        if (_entries.Count < _entries.Capacity / 8)
            _entries.TrimExcess();
    }

    private sealed class Entry(string key)
    {
        public string Key => key;

        public KeyState State { get; set; } = null!;

        public int Bytes { get; set; }

        public long UsedAt { get; set; }

        public bool IsChanged { get; set; }

        public StoredKey Row => new(key, State.Events, State.Gain, State.ArrivalTicks);
    }
}
