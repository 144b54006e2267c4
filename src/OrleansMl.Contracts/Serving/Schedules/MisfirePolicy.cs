namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>How missed firings are handled.</summary>
public enum MisfirePolicy
{
    /// <summary>Only the latest missed firing submits a job.</summary>
    FireOnce = 0,

    /// <summary>No missed firing submits a job.</summary>
    Skip = 1,

    /// <summary>Every firing that is at most <see cref="BatchScheduleSpec.MisfireAfter"/> late submits a job, in order. If all firings are later than that, only the most recent one submits a job.</summary>
    FireAll = 2,
}
