namespace OrleansMl.Contracts.Deletion;

/// <summary>The outcome of deleting, restoring or purging resources, or of a dry run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeletionResult")]
public sealed record DeletionResult
{
    /// <summary>The first 1,000 affected resources, including those that belong to the requested one.</summary>
    [Id(0)]
    public IReadOnlyList<ResourceRef> Resources { get; init; } = [];

    /// <summary>The number of affected resources.</summary>
    [Id(1)]
    public int Count { get; init; }

    /// <summary>The first 1,000 dependents, the blocking ones first.</summary>
    [Id(2)]
    public IReadOnlyList<ResourceDependent> Dependents { get; init; } = [];

    /// <summary>The bytes of files and events that purging frees. Files that other resources share, and private datasets, are not counted.</summary>
    [Id(3)]
    public long Bytes { get; init; }

    /// <summary>Whether this was a dry run, which changes nothing.</summary>
    [Id(4)]
    public bool IsDryRun { get; init; }

    /// <summary>Whether the dry run found that the deletion would be rejected.</summary>
    [Id(5)]
    public bool IsBlocked { get; init; }

    /// <summary>When the resource will be purged from the trash; null if it is not in the trash.</summary>
    [Id(6)]
    public DateTimeOffset? PurgeAt { get; init; }

    /// <summary>Side effects and problems.</summary>
    [Id(7)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Those of <see cref="Resources"/> that are deleted permanently, instead of being moved to the trash.</summary>
    [Id(8)]
    public IReadOnlyList<ResourceRef> Purged { get; init; } = [];

    /// <summary>Identifies what a dry run has shown; null otherwise. Pass it to the deletion, which then deletes nothing else.</summary>
    [Id(9)]
    public string? Confirmation { get; init; }
}
