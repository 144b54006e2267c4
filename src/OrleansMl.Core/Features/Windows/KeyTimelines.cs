using System.Collections.Concurrent;

namespace OrleansMl.Core.Features.Windows;

/// <summary>
/// The timelines of one key. A window is scanned until its scans have cost about as much as building its timeline, so a key that is
/// read rarely pays nothing, and one that is read for each of its events takes O(n log n) in total. Thread-safe.
/// </summary>
public sealed class KeyTimelines
{
    // The cost of building a timeline, in scans of all events of the key.
    private const int BuildCost = 32;

    // The cost of merging and keeping a key's segments, in copies of all its events.
    private const int MergeCost = 4;

    private readonly ConcurrentDictionary<Window, Entry> _windows = new(1, 7);
    private readonly TimelineCache _cache;
    private volatile byte[]? _merged;
    private long _copied;

    internal KeyTimelines(TimelineCache cache) => _cache = cache;

    /// <summary>The key's events of all segments as one block, to which the timelines then refer; null: they were not merged yet.</summary>
    internal byte[]? Merged => _merged;

    /// <summary>Counts the events that a read takes from the segments, and returns whether merging all of them would now be cheaper.</summary>
    internal bool ShouldMerge(long copied, long events) =>
        Interlocked.Add(ref _copied, copied) > MergeCost * events;

    internal void SetMerged(byte[] block)
    {
        _merged = block;
        _cache.Charge(block.Length);
    }

    /// <summary>Returns a window's timeline, or null when the caller should scan <paramref name="scanLength"/> events instead.</summary>
    internal WindowTimeline? Find(in FeatureBlock events, in Window window, int scanLength)
    {
        var entry = _windows.GetOrAdd(window, static _ => new Entry());
        if (entry.Timeline is { } built)
            return built;

        lock (entry.Lock)
        {
            entry.Scanned += scanLength;
            if (entry.Timeline is null && entry.Scanned > (long)BuildCost * events.Count)
            {
                entry.Timeline = new WindowTimeline(events, window);
                _cache.Charge(entry.Timeline.Bytes);
            }
            return entry.Timeline;
        }
    }

    private sealed class Entry
    {
        public Lock Lock { get; } = new();

        public long Scanned { get; set; }

        public WindowTimeline? Timeline { get; set; }
    }
}
