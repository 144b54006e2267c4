namespace OrleansMl.Contracts.Models;

/// <summary>The scores of a model's versions on older and newer data. Rows are grouped by the dataset version that added them. The scores show whether new data helped and whether the model forgot older data.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelHistory")]
public sealed record ModelHistory
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>
    /// The metric by which the versions are compared. It is measured on the model's first output: accuracy for classification, and R²
    /// (<c>r2</c>) for regression. If the classes are imbalanced, ROC AUC replaces accuracy where it is available.
    /// </summary>
    [Id(1)]
    public required string Metric { get; init; }

    /// <summary>The versions, newest first.</summary>
    [Id(2)]
    public required IReadOnlyList<ModelHistoryVersion> Versions { get; init; }

    /// <summary>The metric of <see cref="ModelHistoryVersion.NextBatch"/>: the one that decides promotions. Null if batches are not scored.</summary>
    [Id(3)]
    public string? BatchMetric { get; init; }

    /// <summary>The number of versions whose next batch is still being scored. Read the history again to get their scores.</summary>
    [Id(4)]
    public int PendingBatches { get; init; }
}
