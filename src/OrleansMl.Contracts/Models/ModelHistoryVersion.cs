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

    /// <summary>When the model version was registered.</summary>
    [Id(3)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The score on all evaluation rows.</summary>
    [Id(4)]
    public double? Score { get; init; }

    /// <summary>
    /// How much lower this version scores than its parent, the version from which it was warm-started. Both versions are scored on the
    /// older data that was available to the parent.
    /// </summary>
    [Id(5)]
    public double? Forgetting { get; init; }

    /// <summary>
    /// The scores on older and newer rows, grouped by when the rows were added to the dataset. For comparison, each group also has the
    /// score of the earlier model version that training started from.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<Training.EvaluationPart> Parts { get; init; } = [];

    /// <summary>Whether the version comes from online learning. Such a version is scored on incoming events instead of test rows.</summary>
    [Id(7)]
    public bool IsScoredOnEvents { get; init; }

    /// <summary>The score on the batch of rows that followed the version; null if none has, or if it is not scored yet.</summary>
    [Id(8)]
    public BatchScore? NextBatch { get; init; }
}
