using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo, final message: the outcome. The silo takes ownership of its files.</summary>
public sealed record WorkerCompleted : WorkerMessage
{
    /// <summary>The job's result.</summary>
    public required WorkerOutcome Outcome { get; init; }
}
