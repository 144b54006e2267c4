namespace OrleansMl.Contracts.Artifacts;

/// <summary>The result of compacting the database.</summary>
public sealed record CompactionResult
{
    /// <summary>The size of the database before compaction, in bytes.</summary>
    public long BytesBefore { get; init; }

    /// <summary>The size of the database after compaction, in bytes.</summary>
    public long BytesAfter { get; init; }

    /// <summary>Limits of the compaction, such as places where deleted rows may still be readable.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
