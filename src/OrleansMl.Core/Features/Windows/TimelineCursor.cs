namespace OrleansMl.Core.Features.Windows;

/// <summary>Keeps the timelines of the key that was read last, even if the cache evicts them. A join reads its rows by key. Not thread-safe.</summary>
public sealed class TimelineCursor(TimelineCache cache)
{
    /// <summary>Fewer events are always scanned.</summary>
    internal const int MinEvents = 128;

    private byte[] _key = [];
    private KeyTimelines? _timelines;

    /// <summary>Returns the timelines of a key; null: a read of this many events needs none.</summary>
    internal KeyTimelines? Find(ReadOnlySpan<byte> key, long events)
    {
        if (events < MinEvents)
            return null;

        if (!key.SequenceEqual(_key))
        {
            _key = key.ToArray();
            _timelines = cache.Find(key);
        }
        return _timelines;
    }
}
