namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>What a schedule does after it has missed one or more scheduled times.</summary>
public enum MisfirePolicy
{
    /// <summary>The schedule submits a job only for the latest missed time.</summary>
    FireOnce = 0,

    /// <summary>The schedule submits no job for a missed time.</summary>
    Skip = 1,

    /// <summary>
    /// The schedule catches up in order, submitting every job that is at most <see cref="BatchScheduleSpec.MisfireAfter"/> late. If all
    /// missed jobs are older than that, only the most recent one is submitted.
    /// </summary>
    FireAll = 2,
}
