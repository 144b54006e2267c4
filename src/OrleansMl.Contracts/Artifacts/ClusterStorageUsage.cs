namespace OrleansMl.Contracts.Artifacts;

/// <summary>The storage of the whole cluster, in bytes.</summary>
public sealed record ClusterStorageUsage
{
    /// <summary>The size of all referenced files, including the inputs of running tasks. Each file counts once.</summary>
    public long FileBytes { get; init; }

    /// <summary>The bytes that a garbage collection would free now; null if that could not be determined.</summary>
    public long? GarbageBytes { get; init; }

    /// <summary>The size of the unreferenced files that running work still uses; null if that could not be determined.</summary>
    public long? PendingBytes { get; init; }

    /// <summary>The size of the database. It includes SQLite's write-ahead log, and the files if PostgreSQL stores them.</summary>
    public long DatabaseBytes { get; init; }

    /// <summary>An estimate of the bytes that compaction would free; null for PostgreSQL.</summary>
    public long? DatabaseFreeBytes { get; init; }

    /// <summary>Why a size could not be determined.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
