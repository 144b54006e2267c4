using System.Text.Json.Serialization;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Work;

/// <summary>What readers get of a piece of work.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkSnapshot")]
public sealed record WorkSnapshot
{
    /// <summary>Its id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The ask.</summary>
    [Id(1)]
    public required WorkSpec Spec { get; init; }

    /// <summary>How far it is.</summary>
    [Id(2)]
    public required WorkPhase Phase { get; init; }

    /// <summary>Counts the changes.</summary>
    [Id(3)]
    public long Revision { get; init; }

    /// <summary>Its place in the queue, 1 is next; null when it does not wait.</summary>
    [Id(4)]
    public int? QueuePosition { get; init; }

    /// <summary>The newest attempt's number, which is its fencing token; 0: none began.</summary>
    [Id(5)]
    public int Attempt { get; init; }

    /// <summary>The newest attempts, oldest first.</summary>
    [Id(6)]
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>How far the newest attempt is.</summary>
    [Id(7)]
    public WorkProgress? Progress { get; init; }

    /// <summary>What came of it, JSON of the kind's own.</summary>
    [Id(8)]
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Result { get; init; }

    /// <summary>Files that it made.</summary>
    [Id(9)]
    public IReadOnlyList<WorkFile> Files { get; init; } = [];

    /// <summary>Why it failed.</summary>
    [Id(10)]
    public string? Error { get; init; }

    /// <summary>That error's code, as docs/reference/http-api.md has them.</summary>
    [Id(11)]
    public string? ErrorCode { get; init; }

    /// <summary>Whether it was asked to stop.</summary>
    [Id(12)]
    public bool CancelRequested { get; init; }

    /// <summary>When it was submitted.</summary>
    [Id(13)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When its first attempt began.</summary>
    [Id(14)]
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When it ended.</summary>
    [Id(15)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Until when it is kept.</summary>
    [Id(16)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The id of earlier work that did the same, whose result this is; null: it was done for this.</summary>
    [Id(17)]
    public string? FoundIn { get; init; }

    /// <summary>What it has reached, until there is a result: JSON of the kind's own, from where it would go on.</summary>
    [Id(18)]
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Reached { get; init; }
}
