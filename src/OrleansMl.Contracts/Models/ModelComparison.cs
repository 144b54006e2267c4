using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A comparison of two model versions on the same rows.</summary>
public sealed record ModelComparison
{
    /// <summary>The version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The version to compare with; null if there is none yet.</summary>
    public ModelVersionId? Against { get; init; }

    /// <summary>How the rows got the features of <see cref="Model"/>; null: it uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>How the rows got the features of <see cref="Against"/>; null: it uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? AgainstFeatures { get; init; }

    /// <summary>The columns in which missing values were imputed for the model; null: there are none.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? Imputed { get; init; }

    /// <summary>The same for the version that it is compared with.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? AgainstImputed { get; init; }

    /// <summary>The dataset version that the rows come from.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The number of rows that the other version can score but this version cannot. They are excluded from all slices.</summary>
    public long Unanswered { get; init; }

    /// <summary>Says which labels the scores use, if labeling functions labeled some rows; otherwise null.</summary>
    public string? LabelNote { get; init; }

    /// <summary>Whether the scores include rows that labeling functions labeled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFunctionLabels { get; init; }

    /// <summary>The scores of each output: first on all rows, then on each slice.</summary>
    public required IReadOnlyList<SliceScore> Slices { get; init; }
}
