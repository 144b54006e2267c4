namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo, final message: the outcome. The silo takes ownership of its files.</summary>
public sealed record WorkerCompleted : WorkerMessage
{
    /// <summary>The attempt's result or hand-over.</summary>
    public required TrainingOutcome Outcome { get; init; }
}
