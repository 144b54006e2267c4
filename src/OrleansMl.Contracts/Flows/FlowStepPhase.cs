namespace OrleansMl.Contracts.Flows;

/// <summary>The phase of a flow step. <see cref="Succeeded"/> and later values are terminal.</summary>
public enum FlowStepPhase
{
    /// <summary>Waiting for other steps or for its turn to run.</summary>
    Waiting = 0,

    /// <summary>The step is running.</summary>
    Running = 1,

    /// <summary>The step succeeded.</summary>
    Succeeded = 2,

    /// <summary>The step did not run: its condition was false, or a dependency did not have the required outcome.</summary>
    Skipped = 3,

    /// <summary>The step found a reason to stop dependent steps, such as invalid rows.</summary>
    Refused = 4,

    /// <summary>The step failed.</summary>
    Failed = 5,
}
