using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A comparison of two model versions on the same rows.</summary>
public sealed record ModelComparison
{
    /// <summary>The version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The version to compare with; null if there is none yet.</summary>
    public ModelVersionId? Against { get; init; }

    /// <summary>A summary of the feature store join for <see cref="Model"/>; null if that version uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>A summary of the feature store join for <see cref="Against"/>; null if that version uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? AgainstFeatures { get; init; }

    /// <summary>The columns in which missing values were imputed for the model; null: there are none.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? Imputed { get; init; }

    /// <summary>The columns in which missing values were imputed for <see cref="Against"/>; null if there are none.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? AgainstImputed { get; init; }

    /// <summary>The dataset version that the rows come from.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The number of rows that the other version can score but this version cannot. They are excluded from all slices.</summary>
    public long Unanswered { get; init; }

    /// <summary>A note on whether the scores use human labels or labels from labeling functions; null if the dataset has no labels from labeling functions.</summary>
    public string? LabelNote { get; init; }

    /// <summary>Whether the scores include rows that labeling functions labeled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFunctionLabels { get; init; }

    /// <summary>Reasons why the scores may mislead, such as rows that a version may have been trained on; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The scores of each output: first on all rows, then on each slice.</summary>
    public required IReadOnlyList<SliceScore> Slices { get; init; }
}
