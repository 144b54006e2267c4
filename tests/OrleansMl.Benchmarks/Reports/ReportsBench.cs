namespace OrleansMl.Benchmarks.Reports;

/// <summary>Compares the computations of model reports with independent tools. <c>--only</c> selects one part, and <c>--scale</c> shrinks each.</summary>
internal static class ReportsBench
{
    public static Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    ) => RunPartsAsync(Parts(), options, cancellationToken);

    /// <summary>Runs all parts of a benchmark, or the one that <c>--only</c> selects.</summary>
    public static async Task<BenchReport> RunPartsAsync(
        SortedDictionary<string, ReportsPart> parts,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.Only is { } only && !parts.ContainsKey(only))
            return UnknownPart(only, parts.Keys);

        List<BenchRow> rows = [];
        foreach (var (name, part) in parts.Where(part => (options.Only ?? part.Key) == part.Key))
            rows.AddRange(await RunAsync(name, part, options, cancellationToken));
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    /// <summary>Returns the report for an <c>--only</c> that names no part.</summary>
    public static BenchReport UnknownPart(string only, IEnumerable<string> parts) =>
        new(
            BenchReport.DescribeMachine(),
            [Failed(only, $"--only: expected one of {string.Join(", ", parts)}.")]
        );

    private static SortedDictionary<string, ReportsPart> Parts()
    {
        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal);
        parts["attacks"] = AttacksPart.RunAsync;
        parts["diagnostics"] = DiagnosticsPart.RunAsync;
        parts["screening"] = ScreeningPart.RunAsync;
        parts["gradients"] = GradientsPart.RunAsync;
        parts["shap"] = (options, _, stop) => ShapPart.RunAsync(options, stop);
        parts["private-training"] = PrivateTrainingPart.RunAsync;
        return parts;
    }

    /// <summary>Runs a part. A crash fails that part alone, so the others' results are not lost.</summary>
    private static async Task<IReadOnlyList<BenchRow>> RunAsync(
        string name,
        ReportsPart part,
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateTempSubdirectory("oml-bench-");
        try
        {
            return await part(options, folder.FullName, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return [BenchRow.Crashed(name, error)];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static BenchRow Failed(string name, string reason) =>
        new(name, "", null, null, null, "runs", Met: false) { Note = reason };
}
