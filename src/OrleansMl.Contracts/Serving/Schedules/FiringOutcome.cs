namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>The outcome of a firing.</summary>
public enum FiringOutcome
{
    /// <summary>The firing's job is about to be submitted.</summary>
    Starting = 0,

    /// <summary>The firing's job was submitted.</summary>
    Started = 1,

    /// <summary>The firing is waiting for an earlier firing's job to end.</summary>
    Waiting = 2,

    /// <summary>The firing was skipped because an earlier job was still running, or another firing was already waiting.</summary>
    Overlapped = 3,

    /// <summary>No silo was available when the firing was due.</summary>
    Missed = 4,

    /// <summary>The job could not be submitted; the firing's error gives the reason.</summary>
    Failed = 5,
}
