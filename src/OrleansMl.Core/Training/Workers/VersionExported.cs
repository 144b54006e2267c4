namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: a version to register while training continues.</summary>
public sealed record VersionExported : JobMessage
{
    public required TrainingOutcome Outcome { get; init; }
}
