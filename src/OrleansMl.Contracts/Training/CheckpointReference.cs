namespace OrleansMl.Contracts.Training;

/// <summary>A checkpoint in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CheckpointReference")]
public sealed record CheckpointReference
{
    /// <summary>
    /// The checkpoint file in safetensors format. A checkpoint holds the weights, the optimizer state, the random generator's state and the
    /// position in the training data.
    /// </summary>
    [Id(0)]
    public required Artifacts.ArtifactId Artifact { get; init; }

    /// <summary>The number of steps completed when the checkpoint was written.</summary>
    [Id(1)]
    public required long Step { get; init; }

    /// <summary>The size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }

    /// <summary>The time at which the run accepted the checkpoint.</summary>
    [Id(3)]
    public DateTimeOffset CreatedAt { get; init; }
}
