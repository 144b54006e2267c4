namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>What a schedule does about jobs that did not start on time, for example during an outage.</summary>
public enum MisfirePolicy
{
    /// <summary>The schedule submits only the most recent of the jobs that it missed.</summary>
    FireOnce = 0,

    /// <summary>The schedule skips all jobs that it missed.</summary>
    Skip = 1,

    /// <summary>
    /// The schedule submits its overdue jobs in order, as long as they are within the grace period
    /// (<see cref="BatchScheduleSpec.MisfireAfter"/>). If all missed jobs are older than that, only the most recent one is submitted.
    /// </summary>
    FireAll = 2,
}
