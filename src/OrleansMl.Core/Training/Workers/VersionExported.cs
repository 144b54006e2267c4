namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: a version to be registered while the training goes on.</summary>
public sealed record VersionExported : WorkerMessage
{
    /// <summary>Its files and scores.</summary>
    public required TrainingOutcome Outcome { get; init; }
}
