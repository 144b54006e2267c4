using System.ComponentModel;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>An entry in a schedule's history. It describes either one firing (a scheduled start) or a series of missed firings.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ScheduleFiring")]
public sealed record ScheduleFiring
{
    /// <summary>The scheduled time, without jitter. For a series of missed firings, this is the time of the first one.</summary>
    [Id(0)]
    public required DateTimeOffset Due { get; init; }

    /// <summary>The firing's outcome.</summary>
    [Id(1)]
    public required FiringOutcome Outcome { get; init; }

    /// <summary>When the outcome was decided.</summary>
    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>The job's ID, derived from the schedule's name and <see cref="Due"/>; null if the firing has no job.</summary>
    [Id(3)]
    public string? Job { get; init; }

    /// <summary>The number of firings that this entry represents. It is 1, except for a series of missed firings, which are counted up to 10,000.</summary>
    [Id(4)]
    public int Count { get; init; } = 1;

    /// <summary>The scheduled time of the last firing in a series of missed firings; null if the entry describes one firing.</summary>
    [Id(5)]
    public DateTimeOffset? Last { get; init; }

    /// <summary>The reason why the firing failed or was blocked.</summary>
    [Id(6)]
    public string? Error { get; init; }

    /// <summary>Whether the firing was triggered manually instead of by the cron expression.</summary>
    [JsonIgnore]
    public bool IsManual
    {
        get => ByHand;
        init => ByHand = value;
    }

    /// <summary>Whether the firing was triggered manually instead of by the cron expression.</summary>
    [Id(7)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool ByHand { get; init; }

    /// <summary>The number of failed attempts to submit the job.</summary>
    [Id(8)]
    public int Tries { get; init; }

    /// <summary>The earlier job that this firing cancels.</summary>
    [Id(9)]
    public string? Cancels { get; init; }

    /// <summary>The trigger, if it is not a scheduled time, such as <c>data/parcels@3</c>.</summary>
    [Id(10)]
    public string? Cause { get; init; }

    /// <summary>The request that started a flow run, as JSON.</summary>
    [Id(11)]
    public string? Ask { get; init; }

    /// <summary>Whether the flow run succeeded; null until the run has finished. If the run failed, <see cref="Error"/> gives the reason.</summary>
    [Id(12)]
    public bool? Succeeded { get; init; }
}
