using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Measures what surrounds the work itself. <c>--only</c> selects one part, and <c>--scale</c> shrinks each.</summary>
internal static class OverheadBench
{
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) => ReportsBench.RunPartsAsync(Parts(), options, cancellationToken);

    private static SortedDictionary<string, ReportsPart> Parts()
    {
        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal);
        parts["release"] = (options, _, stop) => ReleasePart.RunAsync(options, stop);
        parts["startup"] = (options, _, stop) => StartupPart.RunAsync(options, stop);
        parts["streaming"] = (options, _, stop) => StreamingPart.RunAsync(options, stop);
        parts["tasks"] = (options, _, stop) => TasksPart.RunAsync(options, stop);
        parts["trial"] = (options, _, stop) => TrialPart.RunAsync(options, stop);
        return parts;
    }
}
