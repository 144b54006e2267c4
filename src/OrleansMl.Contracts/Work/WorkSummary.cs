namespace OrleansMl.Contracts.Work;

/// <summary>A task's summary in the catalog, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record WorkSummary
{
    /// <summary>The task's id.</summary>
    public required string Id { get; init; }

    /// <summary>The task's kind.</summary>
    public required string Kind { get; init; }

    /// <summary>The resource or file that the task works on, such as <c>deliveries@3</c>; null if the subject is unknown.</summary>
    public string? Subject { get; init; }

    /// <summary>
    /// Whether the task ran successfully but had a negative result, such as data that failed validation; see
    /// <see cref="WorkSnapshot.Rejection"/>.
    /// </summary>
    public bool IsRejected { get; init; }

    /// <summary>The task's phase.</summary>
    public required WorkPhase Phase { get; init; }

    /// <summary>The number of the task's latest attempt, or 0 before the first attempt.</summary>
    public int Attempt { get; init; }

    /// <summary>The progress of the task's latest attempt. The reported progress may lag by a few seconds.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>The caller who made the request.</summary>
    public string SubmittedBy { get; init; } = "";

    /// <summary>The reason why the task failed, in at most 500 characters.</summary>
    public string? Error { get; init; }

    /// <summary>When the task was submitted.</summary>
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the task's first attempt began.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the task ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }
}
