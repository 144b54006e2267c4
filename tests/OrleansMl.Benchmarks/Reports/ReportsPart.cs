namespace OrleansMl.Benchmarks.Reports;

/// <summary>Measures one part of <see cref="ReportsBench"/>.</summary>
/// <param name="options">The command line.</param>
/// <param name="folder">An empty folder for the files shared with a peer; deleted afterwards.</param>
internal delegate Task<IReadOnlyList<BenchRow>> ReportsPart(
    BenchOptions options,
    string folder,
    CancellationToken cancellationToken
);
