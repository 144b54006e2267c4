using System.Runtime.InteropServices;

namespace OrleansMl.Core.Features.Windows;

/// <summary>
/// The result of a <see cref="Window"/> for one key at every time. Each event counts during one interval, from when it has happened and
/// is available until it expires or is corrected, so the result is a step function that one sweep computes. Immutable.
/// </summary>
internal sealed class WindowTimeline
{
    private readonly long[] _starts;
    private readonly long[] _results;

    public WindowTimeline(in FeatureBlock events, Window window)
    {
        var (times, changes) = ListChanges(events, window);
        var aggregate = new RunningAggregate(window, events.Count);
        List<long> starts = [long.MinValue];
        List<long> results = [aggregate.Result];
        for (var i = 0; i < times.Count; i++)
        {
            var enters = changes[i] >= 0;
            aggregate.Change(events, enters ? changes[i] : ~changes[i], enters);
            var isLastOfItsTime = i == times.Count - 1 || times[i + 1] != times[i];
            if (!isLastOfItsTime || aggregate.Result == results[^1])
                continue;
            starts.Add(times[i]);
            results.Add(aggregate.Result);
        }
        _starts = [.. starts];
        _results = [.. results];
    }

    /// <summary>The memory that the timeline holds.</summary>
    public long Bytes => 2L * sizeof(long) * _starts.Length;

    /// <summary>Returns the window's result at a time.</summary>
    public long At(long time)
    {
        var step = _starts.AsSpan().BinarySearch(time);
        return _results[step >= 0 ? step : ~step - 1];
    }

    /// <summary>Lists in order of time when each event enters (its index) and leaves (the complement of its index).</summary>
    private static (List<long> Times, List<int> Changes) ListChanges(
        in FeatureBlock events,
        Window window
    )
    {
        List<long> times = new(events.Count);
        List<int> changes = new(events.Count);
        for (var i = 0; i < events.Count; i++)
        {
            var time = events.TimeOf(i);
            var enters = Math.Max(time + window.MinimumAge, events.KnownOf(i));
            var leaves = Math.Min((time + window.ExpiryAge) ?? long.MaxValue, events.ReplacedAt(i));
            if (enters >= leaves || !window.Uses(events, i))
                continue;
            times.Add(enters);
            changes.Add(i);
            if (leaves == long.MaxValue)
                continue;
            times.Add(leaves);
            changes.Add(~i);
        }
        CollectionsMarshal.AsSpan(times).Sort(CollectionsMarshal.AsSpan(changes));
        return (times, changes);
    }
}
