using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Labels;

/// <summary>Compares labeling with Snorkel. <c>--only</c> selects one part, and <c>--python</c> needs Snorkel.</summary>
internal static class LabelsBench
{
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal);
        parts["accuracy"] = AccuracyPart.RunAsync;
        parts["active"] = ActivePart.RunAsync;
        parts["speed"] = SpeedPart.RunAsync;
        return ReportsBench.RunPartsAsync(parts, options, cancellationToken);
    }
}
