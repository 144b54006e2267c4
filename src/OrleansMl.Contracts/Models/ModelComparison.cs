using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>A comparison of two model versions on the same rows.</summary>
public sealed record ModelComparison
{
    /// <summary>The model version that is being evaluated.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The model version that <see cref="Model"/> is compared with; null if there is no version to compare with yet.</summary>
    public ModelVersionId? Against { get; init; }

    /// <summary>
    /// A summary of the feature store lookups for the model version <see cref="Model"/>. Null if that model version uses no feature view.
    /// </summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>
    /// A summary of the feature store lookups for the model version <see cref="Against"/>. Null if that model version uses no feature
    /// view.
    /// </summary>
    public Datasets.FeatureJoinSummary? AgainstFeatures { get; init; }

    /// <summary>The columns in which missing values were imputed for <see cref="Model"/>; null if no values were imputed.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? Imputed { get; init; }

    /// <summary>The columns in which missing values were imputed for <see cref="Against"/>; null if no values were imputed.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? AgainstImputed { get; init; }

    /// <summary>The dataset version that the rows come from.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>A note that says which rows and which fits the scores describe. Null if the served models were scored on the whole split.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RowNote { get; init; }

    /// <summary>The versions whose scores describe their <see cref="JudgedFit"/> instead of the served model; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ModelVersionId>? JudgedFits { get; init; }

    /// <summary>
    /// The number of rows that were left out because continuous training has learned a case with the same key. Null if no rows were
    /// matched by key.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LearnedCases { get; init; }

    /// <summary>
    /// The number of rows that <see cref="Against"/> can score but <see cref="Model"/> cannot. These rows are excluded from the comparison.
    /// </summary>
    public long Unanswered { get; init; }

    /// <summary>The number of rows that the metrics omit because their ground truth is missing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long WithoutTruth { get; init; }

    /// <summary>
    /// A note that says whether the ground truth for these scores came from people or from labeling functions. For forecasts,
    /// it says which windows were scored. Otherwise, it is null if no labeling functions were used to label the dataset.
    /// </summary>
    public string? LabelNote { get; init; }

    /// <summary>Whether the scores include rows whose labels came from labeling functions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFunctionLabels { get; init; }

    /// <summary>
    /// Warnings that the scores may be misleading, for example because a version may have been trained on the evaluated rows. Null if there
    /// are no warnings.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The scores of each model output. The scores on all rows are listed first, followed by the scores on each slice of the data.</summary>
    public required IReadOnlyList<SliceScore> Slices { get; init; }
}
