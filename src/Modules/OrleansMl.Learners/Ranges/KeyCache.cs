using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Stores;

namespace OrleansMl.Learners.Ranges;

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
    private long _changes;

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
        {
            entry = new(key) { UsedAt = Now, IsNew = _isComplete };
            _entries[key] = entry;
        }

        var growth = state.Bytes - entry.Bytes;
        entry.State = state;
        entry.Bytes += growth;
        Bytes += growth;
        ChangedBytes += entry.IsChanged ? growth : entry.Bytes;
        if (!entry.IsChanged)
            _changed.Add(entry);
        entry.IsChanged = true;
        _changes++;
    }

    /// <summary>Loads the keys that are not in memory, unless an eviction interferes. Call it without the lock.</summary>
    public async ValueTask LoadAsync(IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        HashSet<string> missing;
        long evictions;
        lock (Gate)
        {
            missing = _isComplete ? [] : [.. keys.Where(key => !_entries.ContainsKey(key))];
            evictions = _evictions;
        }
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
                IsNew = bytes is null,
            }),
        ];
        lock (Gate)
        {
            // Meanwhile, such a key may have been changed, stored and evicted, which makes the row that was read obsolete.
            if (evictions != _evictions)
                return;

            foreach (var entry in loaded)
            {
                if (!_entries.TryAdd(entry.Key, entry))
                    continue;

                entry.UsedAt = Now;
                entry.Bytes = entry.State.Bytes;
                Bytes += entry.Bytes;
            }
        }
    }

    /// <summary>Serializes the changed keys lazily, sorted so that the database writes neighboring pages. The loop calls it without the lock.</summary>
    public IEnumerable<(StoredKey Row, byte[] State)> Serialize(KeyFormat format)
    {
        var changes = _changes;
        var sorted = _changed.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToList();
        return Enumerate();

        IEnumerable<(StoredKey, byte[])> Enumerate()
        {
            using var buffer = new MemoryStream();
            foreach (var entry in sorted)
                yield return SerializeOne(entry, buffer);
        }

        // An abandoned transaction may still run while the loop learns again, and must not store later events.
        (StoredKey, byte[]) SerializeOne(Entry entry, MemoryStream buffer)
        {
            lock (Gate)
            {
                if (changes != _changes)
                    throw new InvalidOperationException(
                        "The keys have changed since their checkpoint began."
                    );

                // Even an attempt that seems to fail may have stored the key.
                var row = entry.Row with { IsNew = entry.IsNew };
                entry.IsNew = false;
                return (row, entry.State.ToBytes(format, buffer));
            }
        }
    }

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
            _isComplete = false;
            _evictions++;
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

        public bool IsNew { get; set; }

        public StoredKey Row => new(key, State.Events, State.Gain, State.ArrivalTicks);
    }
}
