namespace OrleansMl.Contracts.Training;

/// <summary>The version from which a run warm-starts, resolved when the run was submitted.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingStart")]
public sealed record TrainingStart
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required Models.ModelVersionId Version { get; init; }

    /// <summary>An ONNX file that contains the version's network plan.</summary>
    [Id(1)]
    public required Artifacts.ArtifactId Onnx { get; init; }

    /// <summary>Its weights.</summary>
    [Id(2)]
    public required Artifacts.ArtifactId Weights { get; init; }

    /// <summary>The dataset version that the model was trained on.</summary>
    [Id(3)]
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>The time at which the model version's training rows end; null unless its dataset is split by time.</summary>
    [Id(10)]
    public Datasets.SplitBoundary? TrainedUntil { get; init; }

    /// <summary>Whether the version was cross-validated, and therefore also trained on the validation rows.</summary>
    [Id(11)]
    public bool IsCrossValidated { get; init; }

    /// <summary>Whether inferred inputs keep the types that they have in the version. False for runs that release 0.2.0 submitted or may resume.</summary>
    [Id(12)]
    public bool KeepsInputTypes { get; init; }
}
