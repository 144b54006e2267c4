namespace OrleansMl.Contracts.Models;

/// <summary>The scores of one model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelHistoryVersion")]
public sealed record ModelHistoryVersion
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The version from which training was warm-started.</summary>
    [Id(1)]
    public ModelVersionId? Parent { get; init; }

    /// <summary>The dataset version that the model was trained on.</summary>
    [Id(2)]
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>When it was registered.</summary>
    [Id(3)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The score on all evaluation rows.</summary>
    [Id(4)]
    public double? Score { get; init; }

    /// <summary>How much worse this version scores than its parent version on the parent's older data.</summary>
    [Id(5)]
    public double? Forgetting { get; init; }

    /// <summary>The scores of this version and its parent, grouped by the dataset versions that added the rows.</summary>
    [Id(6)]
    public IReadOnlyList<Training.EvaluationPart> Parts { get; init; } = [];
}
