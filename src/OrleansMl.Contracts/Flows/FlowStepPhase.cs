namespace OrleansMl.Contracts.Flows;

/// <summary>
/// The phase of a flow step. A step has ended once its phase is <see cref="Succeeded"/>, <see cref="Skipped"/>, <see cref="Refused"/> or
/// <see cref="Failed"/>.
/// </summary>
public enum FlowStepPhase
{
    /// <summary>The step is waiting for other steps to finish, or for its turn to run.</summary>
    Waiting = 0,

    /// <summary>The step is running.</summary>
    Running = 1,

    /// <summary>The step succeeded.</summary>
    Succeeded = 2,

    /// <summary>The step did not run. Either its condition was false, or an upstream step did not end with the required outcome.</summary>
    Skipped = 3,

    /// <summary>
    /// The step ran, but its check did not pass. For example, the data failed validation. The downstream steps do not run.
    /// </summary>
    Refused = 4,

    /// <summary>The step failed.</summary>
    Failed = 5,
}
