namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>How missed firings are handled.</summary>
public enum MisfirePolicy
{
    /// <summary>Only the latest missed firing submits a job.</summary>
    FireOnce = 0,

    /// <summary>No missed firing submits a job.</summary>
    Skip = 1,

    /// <summary>Each firing within the misfire threshold submits a job, in sequence. If all exceed the threshold, only the latest does.</summary>
    FireAll = 2,
}
