namespace OrleansMl.Contracts.Training;

/// <summary>
/// The phase of a training run. A successful run passes through Queued, Running, Registering and Succeeded, in that order. A run that has
/// not ended can become Cancelled or Failed from any phase. Resuming a cancelled or failed run returns it to Queued.
/// </summary>
[GenerateSerializer]
[Alias("oml.TrainingRunPhase")]
public enum TrainingRunPhase
{
    /// <summary>The run is waiting for a compute slot.</summary>
    Queued = 0,

    /// <summary>An attempt of the run is executing on a compute slot.</summary>
    Running = 1,

    /// <summary>Training has finished, and the model version is being registered.</summary>
    Registering = 2,

    /// <summary>The run has finished, and its model version is registered.</summary>
    Succeeded = 3,

    /// <summary>The run failed; its error gives the reason.</summary>
    Failed = 4,

    /// <summary>The run was stopped because a caller cancelled it.</summary>
    Cancelled = 5,
}
