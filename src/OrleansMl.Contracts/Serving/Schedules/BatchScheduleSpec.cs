using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>A schedule for scoring a dataset with a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchScheduleSpec")]
public sealed record BatchScheduleSpec
{
    /// <summary>Five fields (minute, hour, day of month, month, day of week) or a macro such as <c>@daily</c>; at most 100 characters.</summary>
    [Id(0)]
    public required string Cron { get; init; }

    /// <summary>The IANA time zone in which the cron expression is evaluated. Default <c>UTC</c>.</summary>
    [Id(1)]
    public string TimeZone { get; init; } = "UTC";

    /// <summary>The scoring request. Its model and dataset names are resolved to versions each time the schedule fires.</summary>
    [Id(2)]
    public required BatchAsk Batch { get; init; }

    /// <summary>How a firing is handled while an earlier firing's job has not ended. By default, the new firing is skipped.</summary>
    [Id(3)]
    public OverlapPolicy Overlap { get; init; }

    /// <summary>How missed firings are handled. By default, only the most recent missed firing submits a job.</summary>
    [Id(4)]
    public MisfirePolicy Misfire { get; init; }

    /// <summary>How late a firing may be before it counts as missed, 1 minute to 30 days. Default 5 minutes.</summary>
    [Id(5)]
    public TimeSpan MisfireAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum delay added to each firing. The actual delay is derived from a hash of the schedule's name and the scheduled time. The maximum must be less than the shortest
    /// interval between firings, and between 0 and 1 hour. Default 0.
    /// </summary>
    [Id(6)]
    public TimeSpan Jitter { get; init; }

    /// <summary>The earliest time at which a firing can be due; null for no bound.</summary>
    [Id(7)]
    public DateTimeOffset? From { get; init; }

    /// <summary>The latest time at which a firing can be due; null for no bound.</summary>
    [Id(8)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>Whether the schedule is paused. A paused schedule does not fire, and the skipped times do not count as missed.</summary>
    [Id(9)]
    public bool Paused { get; init; }

    /// <summary>The caller who set the schedule.</summary>
    [Id(10)]
    public string SetBy { get; init; } = "";
}
