using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features.Windows;

namespace OrleansMl.Core.Features;

/// <summary>Computes a view's features at a point in time from one key's events, for training sets and online reads alike. Immutable.</summary>
/// <param name="validFor">The time to live after a key's newest event, in microseconds; null: unlimited.</param>
public sealed class FeatureReader(IReadOnlyList<PlannedFeature> features, long? validFor)
{
    // Scanning this many events is cheaper than looking for a timeline.
    private const int ShortScan = 32;

    private readonly PlannedFeature[] _features = [.. features];
    private readonly long _minGap = features.Min(feature => feature.Gap);
    private readonly long _maxGap = features.Max(feature => feature.Gap);
    private readonly long? _aggregatedAge = FindMaxAge(
        features.Where(feature => feature.Take is not FeatureAggregation.Last)
    );

    public IReadOnlyList<PlannedFeature> Features => _features;

    /// <summary>Whether the view is a static lookup table: its events have the time 0, and every read sees all of them.</summary>
    public bool IsStatic { get; init; }

    /// <summary>Whether a value changes only through new events, and not as time passes.</summary>
    public bool IsTimeless { get; } =
        validFor is null && features.All(feature => feature is { Over: null, Gap: 0 });

    /// <summary>The least age of an event that any feature uses, in microseconds.</summary>
    internal long MinAge => _minGap;

    /// <summary>The age from which an event no longer affects a join's values and notes; null: it always may.</summary>
    internal long? MaxAge { get; } = validFor is null ? FindMaxAge(features) : null;

    /// <param name="events">The key's events.</param>
    /// <param name="moment">The point in time.</param>
    /// <param name="requested">Indices into <see cref="Features"/>.</param>
    /// <param name="sink">Receives each requested feature once.</param>
    /// <param name="timelines">Speeds up many reads of the same key; null: each window is scanned.</param>
    /// <returns>Whether the key had a valid event, and the time of the newest.</returns>
    public (FeatureStatus Status, long Time) Read<TSink>(
        FeatureBlock events,
        FeatureReadTime moment,
        ReadOnlySpan<int> requested,
        ref TSink sink,
        KeyTimelines? timelines = null
    )
        where TSink : IFeatureSink
    {
        if (IsStatic)
            moment = default;
        var ofView = FindNewest(events, moment, _minGap, timelines);

        var gap = _minGap;
        var newest = ofView;
        var bounds = default(WindowBounds);
        for (var i = 0; i < requested.Length; i++)
        {
            var feature = _features[requested[i]];
            if (feature.Gap != gap)
            {
                gap = feature.Gap;
                newest = FindNewest(events, moment, feature.Gap, timelines);
            }

            if (newest.Status is not FeatureStatus.Known)
                WriteEmpty(feature, i, ref sink);
            else if (feature.Take is not FeatureAggregation.Last)
                WriteAggregate(events, feature, moment, timelines, ref bounds, i, ref sink);
            else if (moment.At - gap - newest.Time >= feature.Over)
                sink.Missing(i);
            else
                WriteValue(events, newest.Index, feature, i, ref sink);
        }
        return (ofView.Status, ofView.Time);
    }

    /// <summary>Reads the features of a key that has no events: counts are 0, histories are empty, and everything else is missing.</summary>
    public void ReadUnseen<TSink>(ReadOnlySpan<int> requested, ref TSink sink)
        where TSink : IFeatureSink
    {
        for (var i = 0; i < requested.Length; i++)
            WriteEmpty(_features[requested[i]], i, ref sink);
    }

    /// <summary>Reports every feature as missing, for a row without a key or a time.</summary>
    public static void WriteAllMissing<TSink>(ReadOnlySpan<int> requested, ref TSink sink)
        where TSink : IFeatureSink
    {
        for (var i = 0; i < requested.Length; i++)
            sink.Missing(i);
    }

    /// <summary>
    /// Returns an event time before which a read needs no event of this key, in any segment: each feature has a later event in this block,
    /// and no aggregation reaches further back.
    /// </summary>
    /// <param name="end">The number of the block's events that had occurred by the time of the read.</param>
    internal long FindFirstNeeded(in FeatureBlock events, FeatureReadTime moment, int end)
    {
        if (_aggregatedAge is not { } aggregatedAge)
            return long.MinValue;

        var last = moment.At - Math.Max(_maxGap, moment.IsExclusive ? 1 : 0);
        if (end > 0 && events.TimeOf(end - 1) > last)
            end = events.CountOccurredBy(last);
        var index = WindowScan.FindLast(events, moment.At, Math.Max(0, end - ShortScan), end);
        return index < 0
            ? long.MinValue
            : Math.Min(events.TimeOf(index), moment.At - aggregatedAge + 1);
    }

    private static long? FindMaxAge(IEnumerable<PlannedFeature> features)
    {
        List<long?> ages = [0, .. features.Select(feature => feature.Gap + feature.Over)];
        return ages.Contains(null) ? null : ages.Max();
    }

    private (FeatureStatus Status, int Index, long Time) FindNewest(
        in FeatureBlock events,
        FeatureReadTime moment,
        long gap,
        KeyTimelines? timelines
    )
    {
        var index = events.Find(moment.At);
        if (index >= 0 && (gap > 0 || moment.IsExclusive || events.ReplacedAt(index) <= moment.At))
            index = FindLastInWindow(events, moment, gap, index + 1, timelines);
        if (index < 0)
            return (FeatureStatus.Unseen, index, 0);

        var time = events.TimeOf(index);
        var isExpired = moment.At - gap - time > validFor;
        return (isExpired ? FeatureStatus.Outdated : FeatureStatus.Known, index, time);
    }

    /// <summary>Finds the newest event before <paramref name="end"/> that is old enough and current; -1: there is none.</summary>
    private static int FindLastInWindow(
        in FeatureBlock events,
        FeatureReadTime moment,
        long gap,
        int end,
        KeyTimelines? timelines
    )
    {
        var window = new Window(FeatureAggregation.Last, 0, default, null, gap, moment.IsExclusive);
        end = Math.Min(end, events.CountOccurredBy(moment.At - window.MinimumAge));

        // Nearly always the first event that is tried; corrected and late events are skipped.
        var near = Math.Max(0, end - ShortScan);
        var index = WindowScan.FindLast(events, moment.At, near, end);
        return index >= 0 ? index : (int)Evaluate(events, window, moment.At, 0, near, timelines);
    }

    private static long Evaluate(
        in FeatureBlock events,
        in Window window,
        long at,
        int start,
        int end,
        KeyTimelines? timelines
    ) =>
        end - start > ShortScan && timelines?.Find(events, window, end - start) is { } timeline
            ? timeline.At(at)
            : WindowScan.Aggregate(events, window, at, start, end);

    private static void WriteAggregate<TSink>(
        in FeatureBlock events,
        PlannedFeature feature,
        FeatureReadTime moment,
        KeyTimelines? timelines,
        ref WindowBounds bounds,
        int place,
        ref TSink sink
    )
        where TSink : IFeatureSink
    {
        var window = new Window(
            feature.Take,
            feature.Value,
            feature.Of,
            feature.Over,
            feature.Gap,
            moment.IsExclusive
        );

        // Consecutive features usually share their window.
        if (bounds.Ages != (window.MinimumAge, window.ExpiryAge))
            bounds = new(
                (window.MinimumAge, window.ExpiryAge),
                window.ExpiryAge is { } expiry ? events.CountOccurredBy(moment.At - expiry) : 0,
                events.CountOccurredBy(moment.At - window.MinimumAge)
            );
        if (feature.Take is FeatureAggregation.History)
        {
            sink.Text(
                place,
                WindowHistory.Write(events, window, moment.At, bounds.Start, bounds.End)
            );
            return;
        }

        var result = Evaluate(events, window, moment.At, bounds.Start, bounds.End, timelines);

        var number = BitConverter.Int64BitsToDouble(result);
        switch (feature.Take)
        {
            case FeatureAggregation.Count or FeatureAggregation.Distinct:
                sink.Integer(place, result);
                break;
            case FeatureAggregation.Sum or FeatureAggregation.Mean when !double.IsNaN(number):
                sink.Number(place, number);
                break;
            case FeatureAggregation.Min or FeatureAggregation.Max when result >= 0:
                WriteValue(events, (int)result, feature, place, ref sink);
                break;
            default:
                sink.Missing(place);
                break;
        }
    }

    private static void WriteEmpty<TSink>(PlannedFeature feature, int place, ref TSink sink)
        where TSink : IFeatureSink
    {
        if (feature.Take is FeatureAggregation.Count or FeatureAggregation.Distinct)
            sink.Integer(place, 0);
        else if (feature.Take is FeatureAggregation.History)
            sink.Text(place, WindowHistory.Empty);
        else
            sink.Missing(place);
    }

    private static void WriteValue<TSink>(
        in FeatureBlock events,
        int index,
        PlannedFeature feature,
        int place,
        ref TSink sink
    )
        where TSink : IFeatureSink
    {
        if (events.IsMissing(index, feature.Value))
            sink.Missing(place);
        else if (feature.Kind is ColumnKind.Text)
            sink.Text(place, events.TextOf(index, feature.Value));
        else if (feature.Kind is ColumnKind.Number)
            sink.Number(place, BitConverter.Int64BitsToDouble(events.BitsOf(index, feature.Value)));
        else if (feature.Kind is ColumnKind.Boolean)
            sink.Boolean(place, events.BitsOf(index, feature.Value) != 0);
        else
            sink.Integer(place, events.BitsOf(index, feature.Value));
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct WindowBounds(
        (long Minimum, long? Expiry)? Ages,
        int Start,
        int End
    );
}
