namespace OrleansMl.Contracts.Work;

/// <summary>
/// The phase of a task. The terminal phases are <see cref="Succeeded"/>, <see cref="Failed"/> and <see cref="Cancelled"/>. The numeric
/// values are the same as in <see cref="Training.TrainingRunPhase"/>.
/// </summary>
[GenerateSerializer]
[Alias("oml.WorkPhase")]
public enum WorkPhase
{
    /// <summary>Waiting for a slot.</summary>
    Queued = 0,

    /// <summary>The task is running in a slot.</summary>
    Running = 1,

    /// <summary>Finished; the task's output is being registered.</summary>
    Registering = 2,

    /// <summary>The result is available.</summary>
    Succeeded = 3,

    /// <summary>The task failed; its error gives the reason.</summary>
    Failed = 4,

    /// <summary>Stopped on request.</summary>
    Cancelled = 5,
}
