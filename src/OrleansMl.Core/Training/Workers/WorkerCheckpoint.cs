namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: a complete checkpoint file for the silo to store and delete.</summary>
public sealed record WorkerCheckpoint : WorkerMessage
{
    /// <summary>The file's absolute path, inside the scratch folder.</summary>
    public required string Path { get; init; }

    /// <summary>Steps done when it was written.</summary>
    public required long Step { get; init; }
}
