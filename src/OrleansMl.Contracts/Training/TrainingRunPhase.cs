namespace OrleansMl.Contracts.Training;

/// <summary>The phase of a run. Queued → Running → Registering → Succeeded; any non-terminal phase may become Cancelled or Failed; Cancelled and Failed may be resumed to Queued.</summary>
[GenerateSerializer]
[Alias("oml.TrainingRunPhase")]
public enum TrainingRunPhase
{
    /// <summary>Waiting for a compute slot.</summary>
    Queued = 0,

    /// <summary>An attempt holds a slot.</summary>
    Running = 1,

    /// <summary>Trained; its model version is being registered.</summary>
    Registering = 2,

    /// <summary>The model version is registered.</summary>
    Succeeded = 3,

    /// <summary>The run failed; its error gives the reason.</summary>
    Failed = 4,

    /// <summary>Stopped on request.</summary>
    Cancelled = 5,
}
