using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>
/// The summary of a schedule that appears in schedule lists. The summary is serialized as JSON with <see cref="ContractsJson"/>.
/// </summary>
public sealed record BatchScheduleSummary
{
    /// <summary>The schedule's name.</summary>
    public required string Name { get; init; }

    /// <summary>The cron expression.</summary>
    public required string Cron { get; init; }

    /// <summary>The time zone of <see cref="Cron"/>.</summary>
    public required string TimeZone { get; init; }

    /// <summary>The scoring request.</summary>
    public required BatchScoringRequest Batch { get; init; }

    /// <summary>Whether the schedule is paused.</summary>
    public bool Paused { get; init; }

    /// <summary>The schedule's latest firing (scheduled job start).</summary>
    public ScheduleFiring? LastFiring { get; init; }

    /// <summary>The next time at which the schedule will fire, including jitter, or null if the schedule will not fire.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>When the schedule was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }
}
