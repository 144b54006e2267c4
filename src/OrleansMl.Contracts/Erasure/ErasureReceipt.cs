namespace OrleansMl.Contracts.Erasure;

/// <summary>
/// The outcome of an erasure, over all the times that it was applied. The lists are empty until its task has succeeded. A receipt contains
/// no erased value.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ErasureReceipt")]
public sealed record ErasureReceipt
{
    /// <summary>The ID of the erasure; until a task has succeeded, the ID of that task.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The ID of the <see cref="ErasureRecord"/> that was applied.</summary>
    [Id(1)]
    public required string RecordId { get; init; }

    /// <summary>The project that was searched; null for all projects.</summary>
    [Id(2)]
    public string? Project { get; init; }

    /// <summary>The names of the identifier's columns.</summary>
    [Id(3)]
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>Whether the erasure only lists places, without changing them.</summary>
    [Id(4)]
    public bool IsDryRun { get; init; }

    /// <summary>The caller who requested the erasure.</summary>
    [Id(5)]
    public string RequestedBy { get; init; } = "";

    /// <summary>When the erasure was requested.</summary>
    [Id(6)]
    public DateTimeOffset RequestedAt { get; init; }

    /// <summary>When the latest task succeeded; null while it runs, or if it failed or was cancelled.</summary>
    [Id(7)]
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>
    /// Whether a final search found nothing, and every affected model version is deleted. It does not cover <see cref="OutOfReach"/>.
    /// Always false for a dry run.
    /// </summary>
    [Id(8)]
    public bool IsComplete { get; init; }

    /// <summary>The places that were rewritten or deleted. In a dry run, the places that would be.</summary>
    [Id(9)]
    public IReadOnlyList<ErasurePlace> Erased { get; init; } = [];

    /// <summary>The places that still hold the values or could not be checked, apart from <see cref="Models"/>.</summary>
    [Id(10)]
    public IReadOnlyList<ErasurePlace> Remaining { get; init; } = [];

    /// <summary>The affected model versions.</summary>
    [Id(11)]
    public IReadOnlyList<AffectedModel> Models { get; init; } = [];

    /// <summary>The places that were not searched, one description each.</summary>
    [Id(12)]
    public IReadOnlyList<string> OutOfReach { get; init; } = [];
}
