namespace OrleansMl.Contracts.Artifacts;

/// <summary>The result of a garbage collection. A file counts once for each store that held it; copies in caches are not counted.</summary>
[GenerateSerializer]
[Immutable]
[Alias("oml.GarbageCollectionResult")]
public sealed record GarbageCollectionResult
{
    /// <summary>The number of files that were deleted.</summary>
    [Id(0)]
    public long DeletedFiles { get; init; }

    /// <summary>The size of the deleted files, in bytes.</summary>
    [Id(1)]
    public long DeletedBytes { get; init; }

    /// <summary>The number of unreferenced files that were kept because running work is writing or reading them.</summary>
    [Id(2)]
    public long KeptFiles { get; init; }

    /// <summary>The size of the kept files, in bytes.</summary>
    [Id(3)]
    public long KeptBytes { get; init; }
}
