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

    /// <inheritdoc cref="DeletionClient.PurgeAsync(ResourceRef, CancellationToken)"/>
    Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.PreviewPurgeAsync"/>
    Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.PurgeAsync(ResourceRef, string, CancellationToken)"/>
    Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string confirmation,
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

    /// <inheritdoc cref="DeletionClient.ApplyRetentionAsync(bool, CancellationToken)"/>
    Task<DeletionResult> ApplyRetentionAsync(
        bool dryRun = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.ApplyRetentionAsync(string, CancellationToken)"/>
    Task<DeletionResult> ApplyRetentionAsync(
        string confirmation,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="DeletionClient.PinAsync"/>
    Task PinAsync(ResourceRef resource, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="DeletionClient.UnpinAsync"/>
    Task UnpinAsync(ResourceRef resource, CancellationToken cancellationToken = default);
}
