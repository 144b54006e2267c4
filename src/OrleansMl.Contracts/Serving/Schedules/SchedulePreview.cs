namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>A preview of a schedule.</summary>
public sealed record SchedulePreview
{
    /// <summary>The parsed spec.</summary>
    public required BatchScheduleSpec Spec { get; init; }

    /// <summary>The next times at which the schedule is due, in its own time zone. They do not include the random delay (jitter).</summary>
    public required IReadOnlyList<DateTimeOffset> Next { get; init; }
}
