namespace OrleansMl.Contracts.Models;

/// <summary>Two versions of a model on the same rows.</summary>
public sealed record ModelComparison
{
    /// <summary>The version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>What it is compared with; null: there is nothing yet.</summary>
    public ModelVersionId? Against { get; init; }

    /// <summary>How the rows got the features of <see cref="Model"/>; null: it uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>How the rows got the features of <see cref="Against"/>; null: it uses no feature view.</summary>
    public Datasets.FeatureJoinSummary? AgainstFeatures { get; init; }

    /// <summary>The columns in which missing values were imputed for the model; null: there are none.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? Imputed { get; init; }

    /// <summary>The same for the version that it is compared with.</summary>
    public IReadOnlyList<Serving.Jobs.ImputedColumn>? AgainstImputed { get; init; }

    /// <summary>Whose rows.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>Rows that the other one answers and this version does not; they are in no slice.</summary>
    public long Unanswered { get; init; }

    /// <summary>For each output all rows first, then the slices.</summary>
    public required IReadOnlyList<SliceScore> Slices { get; init; }
}
