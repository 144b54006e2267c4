namespace OrleansMl.Contracts.Reports;

/// <summary>One subject of a model report. Its findings are listed in <see cref="ModelReport.Findings"/>.</summary>
public sealed record ReportSection
{
    /// <summary>The prefix of its metrics in promotion rules, such as <c>robustness</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>The metrics.</summary>
    public IReadOnlyList<ReportMetric> Metrics { get; init; } = [];

    /// <summary>The tables.</summary>
    public IReadOnlyList<ReportTable> Tables { get; init; } = [];

    /// <summary>Per-row values behind the results, such as SHAP values and losses. They are exported, not displayed.</summary>
    public IReadOnlyList<ReportTable> Data { get; init; } = [];

    /// <summary>The charts.</summary>
    public IReadOnlyList<ReportChart> Charts { get; init; } = [];

    /// <summary>The groups of images.</summary>
    public IReadOnlyList<ReportGallery> Galleries { get; init; } = [];

    /// <summary>Notes on the method, and on what was skipped and why, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The error that ended the section early; null if it is complete. Results from before the error are kept.</summary>
    public string? Error { get; init; }
}
