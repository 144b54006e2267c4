namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>What a schedule does if a job is due before the previous one has ended.</summary>
public enum OverlapPolicy
{
    /// <summary>The schedule skips the new job.</summary>
    Skip = 0,

    /// <summary>
    /// The new job waits for the schedule's previous job to end. While one job is waiting, the schedule skips any further jobs that
    /// become due.
    /// </summary>
    Queue = 1,

    /// <summary>The schedule cancels its previous job and starts the new job.</summary>
    Cancel = 2,
}
