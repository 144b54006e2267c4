namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>The results of the checks that run during training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingDiagnostics")]
public sealed record TrainingDiagnostics
{
    /// <summary>The problems that were found, ordered so that a cause comes before its symptoms. The list can change until the run ends.</summary>
    [Id(0)]
    public required IReadOnlyList<TrainingFinding> Findings { get; init; }

    /// <summary>The measurements per layer; empty until the run ends, and for models that are not trained by gradient descent.</summary>
    [Id(1)]
    public required IReadOnlyList<LayerDiagnostics> Layers { get; init; }

    /// <summary>A description of the sanity check's result; null if no check was requested. A failed check is reported as the run's error instead.</summary>
    [Id(2)]
    public string? Sanity { get; init; }

    /// <summary>The file with the histograms and the graph that a TensorBoard export contains; null until the run ends.</summary>
    [Id(3)]
    public Artifacts.ArtifactId? History { get; init; }
}
