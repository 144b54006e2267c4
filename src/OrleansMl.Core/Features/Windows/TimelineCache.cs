using System.Collections.Concurrent;
using System.IO.Hashing;

namespace OrleansMl.Core.Features.Windows;

/// <summary>Keeps the timelines of the keys with many events of one feature file for the duration of a join. Thread-safe.</summary>
public sealed class TimelineCache
{
    // Keys with fewer events are always scanned.
    private const int MinEvents = 128;
    private const long MaxBytes = 128L << 20;

    private readonly ConcurrentDictionary<UInt128, KeyTimelines> _keys = [];
    private long _bytes;

    /// <summary>
    /// Returns the timelines of a key; null: it has too few events to need any. They stay usable after the cache has evicted them, so a
    /// caller keeps them for consecutive reads of the key.
    /// </summary>
    public KeyTimelines? Find(in FeatureBlock events) =>
        events.Count < MinEvents
            ? null
            : _keys.GetOrAdd(
                XxHash128.HashToUInt128(events.Key),
                static (_, cache) => new KeyTimelines(cache),
                this
            );

    /// <summary>Accounts for a new timeline, and evicts everything when the memory budget is exceeded.</summary>
    internal void Charge(long bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= MaxBytes)
            return;
        Interlocked.Exchange(ref _bytes, 0);
        _keys.Clear();
    }
}
