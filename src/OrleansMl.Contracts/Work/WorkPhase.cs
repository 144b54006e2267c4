namespace OrleansMl.Contracts.Work;

/// <summary>
/// The phase of a task. The terminal phases are <see cref="Succeeded"/>, <see cref="Failed"/> and <see cref="Cancelled"/>. Each phase has
/// the same numeric value as the corresponding <see cref="Training.TrainingRunPhase"/>.
/// </summary>
[GenerateSerializer]
[Alias("oml.WorkPhase")]
public enum WorkPhase
{
    /// <summary>The task is waiting for a compute slot.</summary>
    Queued = 0,

    /// <summary>The task is running in a compute slot.</summary>
    Running = 1,

    /// <summary>The task has finished running, and its output is being registered.</summary>
    Registering = 2,

    /// <summary>The task succeeded, and its result is available.</summary>
    Succeeded = 3,

    /// <summary>The task failed. The task's error message gives the reason.</summary>
    Failed = 4,

    /// <summary>The task was stopped by a cancellation request.</summary>
    Cancelled = 5,
}
