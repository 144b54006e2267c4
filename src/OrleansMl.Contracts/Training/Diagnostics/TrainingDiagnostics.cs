namespace OrleansMl.Contracts.Training.Diagnostics;

/// <summary>The results of the checks that run during training.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingDiagnostics")]
public sealed record TrainingDiagnostics
{
    /// <summary>
    /// The problems that the diagnostics found, ordered so that a cause comes before its symptoms. The list of problems can change until
    /// the run ends.
    /// </summary>
    [Id(0)]
    public required IReadOnlyList<TrainingFinding> Findings { get; init; }

    /// <summary>
    /// The measurements of each network layer. The list of layers is empty until the run ends, and stays empty for models that are not
    /// trained by gradient descent.
    /// </summary>
    [Id(1)]
    public required IReadOnlyList<LayerDiagnostics> Layers { get; init; }

    /// <summary>
    /// The result of the sanity check. This check runs before training and tests whether the model can fit a few rows. Null if no check
    /// was requested. If the sanity check fails, the failure is reported as the run's error, not in this property.
    /// </summary>
    [Id(2)]
    public string? Sanity { get; init; }

    /// <summary>The ID of the file used for TensorBoard exports. It contains histograms and the model graph. Null until the run ends.</summary>
    [Id(3)]
    public Artifacts.ArtifactId? History { get; init; }
}
