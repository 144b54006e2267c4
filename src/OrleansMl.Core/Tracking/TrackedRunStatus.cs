namespace OrleansMl.Core.Tracking;

/// <summary>The status of a tracked run. The numbers are those of MLflow's protocol.</summary>
public enum TrackedRunStatus
{
    /// <summary>The run is in progress.</summary>
    Running = 1,

    /// <summary>The run has not started yet.</summary>
    Scheduled = 2,

    /// <summary>The run succeeded.</summary>
    Finished = 3,

    /// <summary>The run failed.</summary>
    Failed = 4,

    /// <summary>The run was cancelled.</summary>
    Killed = 5,
}
