namespace OrleansMl.Contracts.Reports;

/// <summary>
/// A section of a model report, covering one topic such as robustness. The section's findings are listed in
/// <see cref="ModelReport.Findings"/>.
/// </summary>
public sealed record ReportSection
{
    /// <summary>
    /// The section's name, such as <c>robustness</c>. In promotion rules, a metric starts with its section's name, as in
    /// <c>robustness.pgd_accuracy</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>The metrics.</summary>
    public IReadOnlyList<ReportMetric> Metrics { get; init; } = [];

    /// <summary>The tables.</summary>
    public IReadOnlyList<ReportTable> Tables { get; init; } = [];

    /// <summary>
    /// Tables of the per-row values from which the section's results were computed, such as SHAP values and losses. The per-row tables can
    /// be exported but are not displayed.
    /// </summary>
    public IReadOnlyList<ReportTable> Data { get; init; } = [];

    /// <summary>The charts.</summary>
    public IReadOnlyList<ReportChart> Charts { get; init; } = [];

    /// <summary>The groups of images.</summary>
    public IReadOnlyList<ReportGallery> Galleries { get; init; } = [];

    /// <summary>Notes that describe the section's method and explain any skipped analysis. Each note is one sentence.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>
    /// The error that interrupted the computation of this section; null if the section is complete. Results computed before the error are
    /// kept.
    /// </summary>
    public string? Error { get; init; }
}
