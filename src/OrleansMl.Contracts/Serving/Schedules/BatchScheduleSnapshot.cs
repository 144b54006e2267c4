namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>The current state of a schedule.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchScheduleSnapshot")]
public sealed record BatchScheduleSnapshot
{
    /// <summary>The schedule's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The schedule's spec.</summary>
    [Id(1)]
    public required BatchScheduleSpec Spec { get; init; }

    /// <summary>The revision number of <see cref="Spec"/>, from 1.</summary>
    [Id(2)]
    public long Revision { get; init; }

    /// <summary>When the schedule was created.</summary>
    [Id(3)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>
    /// The next times at which the schedule will start a job, in order and including jitter. The list is empty while the schedule is
    /// paused and after the schedule has ended.
    /// </summary>
    [Id(4)]
    public IReadOnlyList<DateTimeOffset> Next { get; init; } = [];

    /// <summary>The latest job that the schedule submitted.</summary>
    [Id(5)]
    public string? Job { get; init; }

    /// <summary>The firing (scheduled job start) that is in progress or waiting for an earlier job to end.</summary>
    [Id(6)]
    public ScheduleFiring? Pending { get; init; }

    /// <summary>The history of the schedule's firings (scheduled job starts), newest first.</summary>
    [Id(7)]
    public IReadOnlyList<ScheduleFiring> Firings { get; init; } = [];
}
