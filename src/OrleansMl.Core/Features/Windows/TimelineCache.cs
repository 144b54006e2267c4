using System.Collections.Concurrent;
using System.IO.Hashing;

namespace OrleansMl.Core.Features.Windows;

/// <summary>Keeps the timelines of the keys with many events of one view for the duration of a join. Thread-safe.</summary>
public sealed class TimelineCache
{
    private const long MaxBytes = 128L << 20;

    private readonly ConcurrentDictionary<UInt128, KeyTimelines> _keys = [];
    private long _bytes;

    internal KeyTimelines Find(ReadOnlySpan<byte> key) =>
        _keys.GetOrAdd(
            XxHash128.HashToUInt128(key),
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
