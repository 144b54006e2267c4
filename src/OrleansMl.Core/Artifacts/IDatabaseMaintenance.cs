using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Measures and compacts the database.</summary>
public interface IDatabaseMaintenance
{
    /// <summary>Returns the database's size and, if known, the bytes that compaction would free.</summary>
    Task<(long Bytes, long? FreeBytes)> MeasureAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="IStorageMaintenance.CompactAsync"/>
    Task<CompactionResult> CompactAsync(CancellationToken cancellationToken);
}
