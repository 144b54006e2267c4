namespace OrleansMl.Contracts.Artifacts;

/// <summary>The files that a project stores.</summary>
public sealed record ProjectStorageUsage
{
    /// <summary>The project's name.</summary>
    public required string Project { get; init; }

    /// <summary>The size of the project's files in bytes, including those in the trash. The storage quota limits this size.</summary>
    public long Bytes { get; init; }

    /// <summary>The storage quota in bytes, or null if there is none.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>The bytes that purging the project's trash would free.</summary>
    public long TrashBytes { get; init; }

    /// <summary>The bytes by kind of resource. They add up to <see cref="Bytes"/>.</summary>
    public required IReadOnlyDictionary<string, long> Kinds { get; init; }

    /// <summary>The largest resources, in descending order of size.</summary>
    public IReadOnlyList<ResourceStorage> Resources { get; init; } = [];

    /// <summary>The number of smaller resources that the limit left out of <see cref="Resources"/>.</summary>
    public int OmittedResources { get; init; }
}
