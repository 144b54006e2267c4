using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>
/// An entry in a schedule's history, which describes either one firing (a scheduled job start) or a series of missed firings.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ScheduleFiring")]
public sealed record ScheduleFiring
{
    /// <summary>
    /// When the job was due, without jitter. If the entry covers several missed jobs, this is when the first one was due.
    /// </summary>
    [Id(0)]
    public required DateTimeOffset Due { get; init; }

    /// <summary>The firing's outcome.</summary>
    [Id(1)]
    public required FiringOutcome Outcome { get; init; }

    /// <summary>When the outcome was decided.</summary>
    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>
    /// The ID of the submitted job, or null if the entry has no job. The job's ID is derived from the schedule's name and
    /// <see cref="Due"/>.
    /// </summary>
    [Id(3)]
    public string? Job { get; init; }

    /// <summary>
    /// The number of scheduled job starts that this history entry covers, normally 1. If several starts in a row were missed, they share
    /// one entry. Counting stops at 10,000.
    /// </summary>
    [Id(4)]
    public int Count { get; init; } = 1;

    /// <summary>If this entry covers several missed job starts, the time at which the last one was due. Otherwise null.</summary>
    [Id(5)]
    public DateTimeOffset? Last { get; init; }

    /// <summary>The reason why the scheduled job could not be submitted or was skipped.</summary>
    [Id(6)]
    public string? Error { get; init; }

    /// <summary>Whether the schedule was fired manually instead of by its cron expression.</summary>
    [Id(7)]
    [JsonPropertyName("byHand")]
    public bool IsManual { get; init; }

    /// <summary>The number of failed attempts to submit the job.</summary>
    [Id(8)]
    public int Tries { get; init; }

    /// <summary>The schedule's previous job, which is cancelled so that the new job can start.</summary>
    [Id(9)]
    public string? Cancels { get; init; }

    /// <summary>The trigger that started the run, such as <c>data/parcels@3</c>. Not set for runs that started on schedule.</summary>
    [Id(10)]
    public string? Cause { get; init; }

    /// <summary>The request that started a flow run, as JSON.</summary>
    [Id(11)]
    public string? Ask { get; init; }

    /// <summary>
    /// Whether the flow run succeeded, or null until the run has finished. If the run failed, <see cref="Error"/> gives the reason.
    /// </summary>
    [Id(12)]
    public bool? Succeeded { get; init; }

    /// <summary>The identities of the caller who requested a flow run that has not started yet; null for any other run.</summary>
    [Id(13)]
    public IReadOnlyList<string>? Initiators { get; init; }
}
