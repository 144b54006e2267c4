using System.Text.Json.Serialization;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Work;

/// <summary>The current state of a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WorkSnapshot")]
public sealed record WorkSnapshot
{
    /// <summary>The task's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The request with which the task was submitted.</summary>
    [Id(1)]
    public required WorkSpec Spec { get; init; }

    /// <summary>The task's phase.</summary>
    [Id(2)]
    public required WorkPhase Phase { get; init; }

    /// <summary>A revision number that increases with every change to the task's state.</summary>
    [Id(3)]
    public long Revision { get; init; }

    /// <summary>The task's position in the queue, where 1 means that the task is next. Null if the task is not queued.</summary>
    [Id(4)]
    public int? QueuePosition { get; init; }

    /// <summary>
    /// The number of the task's latest attempt, or 0 before the first attempt. The attempt number also serves as a fencing token: writes
    /// from older attempts are rejected.
    /// </summary>
    [Id(5)]
    public int Attempt { get; init; }

    /// <summary>The task's most recent attempts, in chronological order.</summary>
    [Id(6)]
    public IReadOnlyList<AttemptSnapshot> Attempts { get; init; } = [];

    /// <summary>The progress of the latest attempt.</summary>
    [Id(7)]
    public WorkProgress? Progress { get; init; }

    /// <summary>The task's result, as JSON. Its structure depends on the kind of task.</summary>
    [Id(8)]
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Result { get; init; }

    /// <summary>The files that the task produced.</summary>
    [Id(9)]
    public IReadOnlyList<WorkFile> Files { get; init; } = [];

    /// <summary>The reason why the task failed.</summary>
    [Id(10)]
    public string? Error { get; init; }

    /// <summary>The error code, as listed in docs/reference/http-api.md.</summary>
    [Id(11)]
    public string? ErrorCode { get; init; }

    /// <summary>A stable code that is more specific than <see cref="ErrorCode"/>, such as <c>invalid_encoding</c>; null for most errors.</summary>
    [Id(90)]
    public string? ErrorCause { get; init; }

    /// <summary>Whether cancellation was requested.</summary>
    [Id(12)]
    public bool CancelRequested { get; init; }

    /// <summary>When the task was submitted.</summary>
    [Id(13)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the task's first attempt began.</summary>
    [Id(14)]
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the task ended.</summary>
    [Id(15)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The time until which the task's record is retained.</summary>
    [Id(16)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The id of an identical earlier task whose result was reused; null if this task was executed.</summary>
    [Id(17)]
    [JsonPropertyName("foundIn")]
    public string? ReusedFromId { get; init; }

    /// <summary>The task's latest checkpoint, as JSON. Its structure depends on the kind of task. Null once the task has a result.</summary>
    [Id(18)]
    [JsonConverter(typeof(RawJsonConverter))]
    [JsonPropertyName("reached")]
    public string? Checkpoint { get; init; }

    /// <summary>
    /// The reason why none of the cluster's compute slots can run this queued task. Null if the task is not queued, or is only waiting for
    /// a suitable slot to become free.
    /// </summary>
    [Id(25)]
    public string? WaitingReason { get; init; }

    /// <summary>
    /// The resource or file that the task works on, such as <c>deliveries@3</c>. Null if the task's definition names no resource or file.
    /// </summary>
    [Id(26)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Subject { get; init; }

    /// <summary>
    /// Why the task rejected what it was checking. For example, the data failed validation, a model was not promoted, or a flow step was
    /// rejected. The task itself still counts as succeeded. Null if nothing was rejected.
    /// </summary>
    [Id(27)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rejection { get; init; }
}
