using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Client.Maintenance;

/// <inheritdoc cref="StorageClient"/>
public interface IStorageClient
{
    /// <inheritdoc cref="StorageClient.GetUsageAsync"/>
    Task<StorageUsage> GetUsageAsync(
        string? project = null,
        string? kind = null,
        int? limit = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="StorageClient.CollectGarbageAsync"/>
    Task<GarbageCollectionResult> CollectGarbageAsync(
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="StorageClient.CompactAsync"/>
    Task<CompactionResult> CompactAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="StorageClient.VerifyAsync"/>
    Task<StorageVerification> VerifyAsync(
        bool repair = false,
        string? after = null,
        CancellationToken cancellationToken = default
    );
}
