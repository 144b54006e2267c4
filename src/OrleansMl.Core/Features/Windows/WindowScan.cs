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
        if (window.Take is FeatureTake.Last)
            return FindLast(events, at, start, end);

        HashSet<long>? numbers = null;
        HashSet<string>? texts = null;
        var (count, sum, best) = (0L, default(CompensatedSum), -1);
        for (var i = start; i < end; i++)
        {
            if (!events.IsCurrent(i, at) || events.IsMissing(i, window.Value))
                continue;
            count++;
            switch (window.Take)
            {
                case FeatureTake.Sum or FeatureTake.Mean:
                    sum = sum.Add(new(window.NumberOf(events, i)));
                    break;
                case FeatureTake.Min or FeatureTake.Max:
                    best = window.Choose(events, best, i);
                    break;
                case FeatureTake.Distinct when window.Of is ColumnKind.Text:
                    (texts ??= []).Add(Encoding.UTF8.GetString(events.TextOf(i, window.Value)));
                    break;
                case FeatureTake.Distinct:
                    (numbers ??= []).Add(window.DistinctBitsOf(events, i));
                    break;
            }
        }

        return window.Take switch
        {
            FeatureTake.Count => count,
            FeatureTake.Distinct => texts?.Count ?? numbers?.Count ?? 0,
            FeatureTake.Sum or FeatureTake.Mean => window.ResultOf(sum, count),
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
