namespace OrleansMl.Benchmarks.Overhead;

/// <summary>Measures what surrounds the work itself. Each part adds its rows to one report; <c>--scale</c> shrinks every part.</summary>
internal static class OverheadBench
{
    private static readonly Func<
        BenchOptions,
        CancellationToken,
        Task<IReadOnlyList<BenchRow>>
    >[] Parts = [StreamingPart.RunAsync];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        List<BenchRow> rows = [];
        foreach (var part in Parts)
            rows.AddRange(await part(options, cancellationToken));
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }
}
