using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>The catalogue's summary of a schedule for lists, serialized as JSON with <see cref="ContractsJson"/>.</summary>
public sealed record BatchScheduleSummary
{
    /// <summary>The schedule's name.</summary>
    public required string Name { get; init; }

    /// <summary>The cron expression.</summary>
    public required string Cron { get; init; }

    /// <summary>The time zone of <see cref="Cron"/>.</summary>
    public required string TimeZone { get; init; }

    /// <summary>The scoring request.</summary>
    public required BatchAsk Batch { get; init; }

    /// <summary>Whether the schedule is paused.</summary>
    public bool Paused { get; init; }

    /// <summary>The latest firing.</summary>
    public ScheduleFiring? LastFiring { get; init; }

    /// <summary>The next firing time, including jitter; null if there is none.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>When the schedule was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }
}
