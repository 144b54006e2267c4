using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Client.Deletion;

/// <summary>The interface of <see cref="DeletionClient"/>, for dependency injection and mocking.</summary>
public interface IDeletionClient
{
    /// <inheritdoc cref="DeletionClient.DeleteAsync"/>
    Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.ListTrashAsync"/>
    Task<IReadOnlyList<TrashEntry>> ListTrashAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="DeletionClient.RestoreAsync"/>
    Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.PurgeAsync"/>
    Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.ListRetentionAsync"/>
    Task<IReadOnlyList<RetentionSetting>> ListRetentionAsync(
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.SetRetentionAsync"/>
    Task<RetentionSetting> SetRetentionAsync(
        ResourceRef scope,
        RetentionPolicy policy,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.RemoveRetentionAsync"/>
    Task RemoveRetentionAsync(ResourceRef scope, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="DeletionClient.ApplyRetentionAsync"/>
    Task<DeletionResult> ApplyRetentionAsync(
        bool dryRun = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.PinAsync"/>
    Task PinAsync(ResourceRef resource, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="DeletionClient.UnpinAsync"/>
    Task UnpinAsync(ResourceRef resource, CancellationToken cancellationToken = default);
}
