using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>Measures the web console. <c>--only</c> selects one part, and <c>--scale</c> shrinks each.</summary>
internal static class ConsoleBench
{
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal);
        parts["experiments"] = ExperimentsPart.RunAsync;
        parts["open-pages"] = OpenPagesPart.RunAsync;
        parts["history"] = HistoryPart.RunAsync;
        return ReportsBench.RunPartsAsync(parts, options, cancellationToken);
    }
}
