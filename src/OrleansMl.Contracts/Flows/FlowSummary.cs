using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Contracts.Flows;

/// <summary>A flow's summary in the catalog, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record FlowSummary
{
    /// <summary>The flow's name.</summary>
    public required string Name { get; init; }

    /// <summary>Whether the flow is paused, so that no run starts automatically.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The next scheduled run time; null if the flow does not run on a schedule.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>A description of each event that triggers the flow, such as new data or an alert. The flow's schedule is not included.</summary>
    public IReadOnlyList<string> Awaited { get; init; } = [];

    /// <summary>What happened the last time the flow was triggered.</summary>
    public ScheduleFiring? LastFiring { get; init; }

    /// <summary>When the flow was created.</summary>
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The cron expression of the flow's schedule; null if the flow has no schedule.</summary>
    public string? Cron { get; init; }

    /// <summary>The time zone of <see cref="Cron"/>; null if the flow has no schedule.</summary>
    public string? TimeZone { get; init; }
}
