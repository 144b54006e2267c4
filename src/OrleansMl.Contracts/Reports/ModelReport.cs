using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Reports;

/// <summary>A report on a model version. All sections have the same structure, so one renderer can display any section.</summary>
public sealed record ModelReport
{
    /// <summary>The names of the sections, in reading order.</summary>
    public static IReadOnlyList<string> SectionNames { get; } =
    ["performance", "debugging", "interpretability", "robustness", "privacy"];

    /// <summary>The version that the report describes.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>Whether this is the full report rather than the short one.</summary>
    public bool IsFull { get; init; }

    /// <summary>The dataset version whose rows were evaluated; null if no rows were available.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>
    /// The dataset version that contains the model's training rows. Set only if it differs from <see cref="Dataset"/>.
    /// </summary>
    public DatasetVersionId? TrainingDataset { get; init; }

    /// <summary>The evaluated split: <c>test</c>, <c>validation</c>, <c>train</c> or <c>all</c>; null if no rows were available.</summary>
    public string? Split { get; init; }

    /// <summary>The number of evaluated rows.</summary>
    public int Rows { get; init; }

    /// <summary>
    /// True if the evaluated rows were held out from training. Null if the model's training rows are unknown, as they are for an imported
    /// model.
    /// </summary>
    public bool? IsHeldOut { get; init; }

    /// <summary>One sentence that describes the evaluated rows, such as <c>Evaluated on 400 held-out test rows of churn@1.</c></summary>
    public string Basis { get; init; } = "";

    /// <summary>The random seed used for all sampling in the report.</summary>
    public long Seed { get; init; }

    /// <summary>When the report was computed.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The findings of all sections, the most severe first.</summary>
    public IReadOnlyList<ReportFinding> Findings { get; init; } = [];

    /// <summary>Notes that apply to all sections, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The sections, in reading order.</summary>
    public IReadOnlyList<ReportSection> Sections { get; init; } = [];

    /// <summary>Returns the metrics of all report sections, keyed by full name, such as <c>robustness.pgd_accuracy</c>.</summary>
    public IReadOnlyDictionary<string, ReportMetric> GetMetrics() =>
        Sections
            .SelectMany(section => section.Metrics, (section, metric) => (section, metric))
            .ToDictionary(pair => $"{pair.section.Name}.{pair.metric.Name}", pair => pair.metric);
}
