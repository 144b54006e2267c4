namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>A preview of a schedule.</summary>
public sealed record SchedulePreview
{
    /// <summary>The parsed spec.</summary>
    public required BatchScheduleSpec Spec { get; init; }

    /// <summary>The next scheduled times in the schedule's time zone, without jitter.</summary>
    public required IReadOnlyList<DateTimeOffset> Next { get; init; }
}
