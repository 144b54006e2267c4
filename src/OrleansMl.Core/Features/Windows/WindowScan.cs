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
}
