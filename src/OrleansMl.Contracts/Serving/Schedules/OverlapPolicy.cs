namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>How a firing is handled while an earlier firing's job has not ended.</summary>
public enum OverlapPolicy
{
    /// <summary>The firing submits no job.</summary>
    Skip = 0,

    /// <summary>The firing waits for the earlier job to end. Further firings are skipped while it waits.</summary>
    Queue = 1,

    /// <summary>The earlier job is cancelled.</summary>
    Cancel = 2,
}
