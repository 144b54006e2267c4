using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Contracts.Flows;

/// <summary>The current state of a flow.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FlowSnapshot")]
public sealed record FlowSnapshot
{
    /// <summary>The flow's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The flow's definition, as YAML.</summary>
    [Id(1)]
    public required string Document { get; init; }

    /// <summary>The revision of <see cref="Document"/>, starting at 1.</summary>
    [Id(2)]
    public long Revision { get; init; }

    /// <summary>Whether the flow is paused, so that no run starts automatically.</summary>
    [Id(3)]
    public bool IsPaused { get; init; }

    /// <summary>The caller who saved the flow's definition.</summary>
    [Id(4)]
    public string SetBy { get; init; } = "";

    /// <summary>When the flow was created.</summary>
    [Id(5)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The flow's next scheduled run times, including any random delay (jitter). The list is empty while the flow is paused.</summary>
    [Id(6)]
    public IReadOnlyList<DateTimeOffset> Next { get; init; } = [];

    /// <summary>A description of each event that triggers the flow, such as new data or an alert. The flow's schedule is not included.</summary>
    [Id(7)]
    public IReadOnlyList<string> Awaited { get; init; } = [];

    /// <summary>The ID of the background task that executes the flow's latest run.</summary>
    [Id(8)]
    public string? Run { get; init; }

    /// <summary>The run that is waiting or about to start.</summary>
    [Id(9)]
    public ScheduleFiring? Pending { get; init; }

    /// <summary>
    /// What happened each time the flow was triggered, newest first. In each entry, <see cref="ScheduleFiring.Job"/> is the ID of the
    /// flow run.
    /// </summary>
    [Id(10)]
    public IReadOnlyList<ScheduleFiring> Firings { get; init; } = [];

    /// <summary>The ID of the flow's latest successful run.</summary>
    [Id(11)]
    public string? Succeeded { get; init; }
}
