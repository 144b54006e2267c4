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

    private readonly ConcurrentDictionary<Window, Entry> _windows = new(1, 7);
    private readonly TimelineCache _cache;

    internal KeyTimelines(TimelineCache cache) => _cache = cache;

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
