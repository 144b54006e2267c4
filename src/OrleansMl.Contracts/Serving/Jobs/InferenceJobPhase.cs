namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>The phase of a scoring job.</summary>
public enum InferenceJobPhase
{
    /// <summary>The job is waiting for a silo that has capacity to run it.</summary>
    Queued = 0,

    /// <summary>A silo is running the job.</summary>
    Running = 1,

    /// <summary>The job's result is available.</summary>
    Succeeded = 2,

    /// <summary>The job failed, and the job's <c>Error</c> gives the reason.</summary>
    Failed = 3,

    /// <summary>The job was cancelled.</summary>
    Cancelled = 4,

    /// <summary>The job succeeded, but its result is no longer retained.</summary>
    Expired = 5,
}
