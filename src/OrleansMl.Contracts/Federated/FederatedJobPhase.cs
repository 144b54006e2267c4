namespace OrleansMl.Contracts.Federated;

/// <summary>The phase of a federated job.</summary>
public enum FederatedJobPhase
{
    /// <summary>The initial model is being loaded and validated.</summary>
    Preparing = 0,

    /// <summary>The job is running rounds.</summary>
    Running = 1,

    /// <summary>No round starts until the job is resumed.</summary>
    Paused = 2,

    /// <summary>The job completed all rounds, met a stopping condition or exhausted its privacy budget.</summary>
    Succeeded = 3,

    /// <summary>The job cannot continue; its error gives the reason.</summary>
    Failed = 4,

    /// <summary>The job was cancelled.</summary>
    Cancelled = 5,
}
