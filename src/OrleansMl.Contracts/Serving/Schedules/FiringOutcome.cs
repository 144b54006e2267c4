namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>The outcome of a firing (a scheduled job start).</summary>
public enum FiringOutcome
{
    /// <summary>The schedule has fired, and the job is about to be submitted.</summary>
    Starting = 0,

    /// <summary>The schedule has fired, and the job was submitted.</summary>
    Started = 1,

    /// <summary>The schedule has fired, but the new job is waiting for the schedule's previous job to end.</summary>
    Waiting = 2,

    /// <summary>
    /// The scheduled job was skipped because the schedule's previous job was still running, or because another scheduled job was
    /// already waiting.
    /// </summary>
    Overlapped = 3,

    /// <summary>The scheduled job was not started because no silo was available at the scheduled time.</summary>
    Missed = 4,

    /// <summary>The job could not be submitted, and <see cref="ScheduleFiring.Error"/> gives the reason.</summary>
    Failed = 5,
}
