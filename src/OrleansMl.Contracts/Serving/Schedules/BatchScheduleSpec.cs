using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>A schedule for scoring a dataset with a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchScheduleSpec")]
public sealed record BatchScheduleSpec
{
    /// <summary>
    /// The cron expression, at most 100 characters long. A cron expression has five fields (minute, hour, day of month, month, day of
    /// week) or is a macro such as <c>@daily</c>.
    /// </summary>
    [Id(0)]
    public required string Cron { get; init; }

    /// <summary>The IANA time zone in which the cron expression is evaluated. Default <c>UTC</c>.</summary>
    [Id(1)]
    public string TimeZone { get; init; } = "UTC";

    /// <summary>
    /// The scoring request that the schedule submits. Each time the schedule fires, it looks up which model version and dataset version
    /// to use.
    /// </summary>
    [Id(2)]
    public required BatchScoringRequest Batch { get; init; }

    /// <summary>
    /// What happens when the schedule fires before its previous job has ended. By default, the new job is skipped.
    /// </summary>
    [Id(3)]
    public OverlapPolicy Overlap { get; init; }

    /// <summary>
    /// What happens to jobs that did not start on time, for example during an outage. By default, only the most recent of the missed jobs
    /// is submitted.
    /// </summary>
    [Id(4)]
    public MisfirePolicy Misfire { get; init; }

    /// <summary>
    /// The grace period for starting a job late, 1 minute to 30 days. After this period, the job counts as missed. Default 5 minutes.
    /// </summary>
    [Id(5)]
    public TimeSpan MisfireAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum random delay before each job starts, from 0 to 1 hour. It must be less than the schedule's shortest interval between
    /// jobs. Each delay is reproducible, because it is computed from the schedule's name and the job's due time. Default 0.
    /// </summary>
    [Id(6)]
    public TimeSpan Jitter { get; init; }

    /// <summary>The earliest time at which the schedule can fire, or null if the schedule has no start time.</summary>
    [Id(7)]
    public DateTimeOffset? From { get; init; }

    /// <summary>The latest time at which the schedule can fire, or null if the schedule has no end time.</summary>
    [Id(8)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>
    /// Whether the schedule is paused. A paused schedule starts no jobs. The jobs that it skips do not count as missed.
    /// </summary>
    [Id(9)]
    public bool Paused { get; init; }

    /// <summary>The caller who set the schedule.</summary>
    [Id(10)]
    public string SetBy { get; init; } = "";
}
