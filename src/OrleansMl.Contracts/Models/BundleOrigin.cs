using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Models;

/// <summary>The lineage of a version that was imported from a model bundle. Its names refer to the cluster where the version was created.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BundleOrigin")]
public sealed record BundleOrigin
{
    /// <summary>The original version.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    /// <summary>When the original version was registered.</summary>
    [Id(1)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The dataset version that it was trained on.</summary>
    [Id(2)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The training run that produced it.</summary>
    [Id(3)]
    public TrainingRunId? Run { get; init; }

    /// <summary>The version that it was warm-started from.</summary>
    [Id(4)]
    public ModelVersionId? Parent { get; init; }

    /// <summary>The origin of its file, if it was imported.</summary>
    [Id(5)]
    public string? Source { get; init; }

    /// <summary>The file that replaces the training data for drift monitoring and explanations; null if the bundle had none.</summary>
    [Id(6)]
    public ArtifactId? Reference { get; init; }

    /// <summary>The model or pipeline of this cluster whose import brought the version as a dependency; null if the version was imported itself.</summary>
    [Id(7)]
    public string? DependencyOf { get; init; }
}
