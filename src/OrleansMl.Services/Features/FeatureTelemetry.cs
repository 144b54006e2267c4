using System.Diagnostics;
using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Features;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Features;

internal static class FeatureTelemetry
{
    private static readonly Meter Meter = new(GrainTelemetry.Name);

    private static readonly Histogram<double> Duration = Meter.CreateHistogram<double>(
        "oml.features.read.duration",
        "s",
        "Time to look up the features of one key"
    );

    private static readonly Counter<long> Unusable = Meter.CreateCounter<long>(
        "oml.features.unusable",
        description: "Rows and event values that a feature view could not use, by view and reason"
    );

    /// <summary>Views that became stale or fresh again, by <c>change</c>: raised, cleared.</summary>
    public static Counter<long> Alerts { get; } =
        Meter.CreateCounter<long>(
            "oml.features.alerts",
            description: "Feature views that became stale or fresh again, by change"
        );

    /// <summary>Counts the unusable rows and values that a new file of a view has in addition to those of the previous file.</summary>
    public static void CountUnusable(
        string view,
        IReadOnlyList<FeatureViewNote> before,
        IReadOnlyList<FeatureViewNote> now
    )
    {
        foreach (var reason in FeatureViewNotes.UnusableReasons)
        {
            var added = Total(now) - Total(before);
            if (added > 0)
                Unusable.Add(
                    added,
                    GrainTelemetry.Tag("view", view),
                    GrainTelemetry.Tag("reason", reason)
                );

            long Total(IReadOnlyList<FeatureViewNote> notes) =>
                notes.Where(note => note.Reason == reason).Sum(note => note.Count);
        }
    }

    /// <summary>Returns a start timestamp, or 0 if the metric has no listener.</summary>
    public static long Begin() => Duration.Enabled ? Stopwatch.GetTimestamp() : 0;

    /// <summary>Records the duration of one entity's lookup.</summary>
    public static void End(long began)
    {
        if (began != 0)
            Duration.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
    }
}
