using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features.Windows;

/// <summary>Computes a <see cref="Window"/> at one time by visiting each event in it.</summary>
internal static class WindowScan
{
    /// <summary>Aggregates those events from <paramref name="start"/> to before <paramref name="end"/> that are current at a time.</summary>
    public static long Aggregate(
        in FeatureBlock events,
        in Window window,
        long at,
        int start,
        int end
    )
    {
        if (window.Take is FeatureAggregation.Last)
            return FindLast(events, at, start, end);

        if (
            events.IsAlwaysCurrent
            && window is { Of: ColumnKind.Number, Take: not FeatureAggregation.Distinct }
        )
            return AggregateNumbers(events, window, start, end);

        HashSet<long>? numbers = null;
        HashSet<string>? texts = null;
        var count = 0L;
        var sum = default(CompensatedSum);
        var best = -1;
        for (var i = start; i < end; i++)
        {
            if (!events.IsCurrent(i, at) || events.IsMissing(i, window.Value))
                continue;
            count++;
            switch (window.Take)
            {
                case FeatureAggregation.Sum or FeatureAggregation.Mean:
                    sum = sum.Add(new(window.NumberOf(events, i)));
                    break;
                case FeatureAggregation.Min or FeatureAggregation.Max:
                    best = window.Choose(events, best, i);
                    break;
                case FeatureAggregation.Distinct when window.Of is ColumnKind.Text:
                    (texts ??= []).Add(Encoding.UTF8.GetString(events.TextOf(i, window.Value)));
                    break;
                case FeatureAggregation.Distinct:
                    (numbers ??= []).Add(window.DistinctBitsOf(events, i));
                    break;
            }
        }

        return window.Take switch
        {
            FeatureAggregation.Count => count,
            FeatureAggregation.Distinct => texts?.Count ?? numbers?.Count ?? 0,
            FeatureAggregation.Sum or FeatureAggregation.Mean => window.ResultOf(sum, count),
            _ => best,
        };
    }

    /// <summary>Finds the last event of a range that is current at a time; -1: there is none.</summary>
    public static int FindLast(in FeatureBlock events, long at, int start, int end)
    {
        for (var i = end - 1; i >= start; i--)
        {
            if (events.IsCurrent(i, at))
                return i;
        }
        return -1;
    }

    /// <summary>The common case, as one strided loop over the events' words.</summary>
    private static long AggregateNumbers(
        in FeatureBlock events,
        in Window window,
        int start,
        int end
    )
    {
        const int WordBits = 8 * sizeof(long);
        var words = MemoryMarshal.Cast<byte, long>(events.EventsOf(start, end));
        var stride = events.Layout.EventSize / sizeof(long);
        var maskAt = (events.Layout.MissingAt / sizeof(long)) + (window.Value / WordBits);
        var valueAt = (events.Layout.ValuesAt / sizeof(long)) + window.Value;
        var missing = 1L << (window.Value % WordBits);
        var isSum = window.Take is FeatureAggregation.Sum or FeatureAggregation.Mean;
        var isExtreme = window.Take is FeatureAggregation.Min or FeatureAggregation.Max;
        var sign = window.Take is FeatureAggregation.Min ? -1.0 : 1.0;

        var count = 0L;
        var sum = default(CompensatedSum);
        var best = -1;
        var extreme = 0.0;
        for (int i = start, at = 0; i < end; i++, at += stride)
        {
            if ((words[at + maskAt] & missing) != 0)
                continue;

            count++;
            var number = BitConverter.Int64BitsToDouble(words[at + valueAt]);
            if (isSum)
                sum = sum.Add(new(number));
            else if (isExtreme && (best < 0 || sign * number > extreme))
            {
                best = i;
                extreme = sign * number;
            }
        }

        if (isSum)
            return window.ResultOf(sum, count);
        return isExtreme ? best : count;
    }
}
