namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>What a schedule does after it has missed one or more scheduled times.</summary>
public enum MisfirePolicy
{
    /// <summary>The schedule submits a job only for the latest missed time.</summary>
    FireOnce = 0,

    /// <summary>The schedule submits no job for a missed time.</summary>
    Skip = 1,

    /// <summary>
    /// The schedule submits a job, in order, for every scheduled time that is overdue by at most
    /// <see cref="BatchScheduleSpec.MisfireAfter"/>. If every missed time is overdue by more than
    /// <see cref="BatchScheduleSpec.MisfireAfter"/>, the schedule submits a job only for the most recent time.
    /// </summary>
    FireAll = 2,
}
