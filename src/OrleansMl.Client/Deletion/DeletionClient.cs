using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Client.Deletion;

/// <summary>Deletes and restores resources of every kind, and manages retention policies and pins.</summary>
public sealed class DeletionClient : IDeletionClient
{
    // A project can have thousands of resources.
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);

    private readonly GatewayTransport _transport;

    internal DeletionClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Moves a resource to the trash, with what belongs to it. Fails with a conflict if the resource is in use and the deletion is not forced.</summary>
    public Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            HttpMethod.Delete,
            Path("resources", resource)
                .With("dryRun", options?.DryRun)
                .With("force", options?.Force)
                .With("purge", options?.Purge)
                .With("confirm", options?.Confirmation),
            cancellationToken
        );

    /// <summary>Lists the trash, newest first.</summary>
    public Task<IReadOnlyList<TrashEntry>> ListTrashAsync(
        CancellationToken cancellationToken = default
    ) => _transport.At("api/v1/trash").GetAsync<IReadOnlyList<TrashEntry>>(cancellationToken);

    /// <summary>Restores a resource from the trash, with everything that was deleted with it. Pins what a retention policy would delete again.</summary>
    public Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    ) => SendAsync(HttpMethod.Post, Path("trash", resource).Add("restore"), cancellationToken);

    /// <summary>Permanently deletes a resource that is in the trash.</summary>
    public Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    ) => SendAsync(HttpMethod.Delete, Path("trash", resource), cancellationToken);

    /// <summary>Lists what purging a resource from the trash would delete.</summary>
    public Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            HttpMethod.Delete,
            Path("trash", resource).With("dryRun", true),
            cancellationToken
        );

    /// <summary>Purges a resource from the trash. Fails with a conflict unless <paramref name="confirmation"/> is that of the current preview.</summary>
    public Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string confirmation,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            HttpMethod.Delete,
            Path("trash", resource).With("confirm", confirmation),
            cancellationToken
        );

    /// <summary>Lists the retention policies and pins.</summary>
    public Task<IReadOnlyList<RetentionSetting>> ListRetentionAsync(
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/retention")
            .GetAsync<IReadOnlyList<RetentionSetting>>(cancellationToken);

    /// <summary>Sets the retention policy of a project, model, dataset or flow. A name's policy replaces its project's.</summary>
    public Task<RetentionSetting> SetRetentionAsync(
        ResourceRef scope,
        RetentionPolicy policy,
        CancellationToken cancellationToken = default
    ) =>
        Path("retention", scope)
            .PutAsync<RetentionSetting>(GatewayContent.Json(policy), cancellationToken);

    /// <summary>Removes a retention policy, if there is one.</summary>
    public Task RemoveRetentionAsync(
        ResourceRef scope,
        CancellationToken cancellationToken = default
    ) => Path("retention", scope).DeleteAsync(cancellationToken);

    /// <summary>Applies the retention policies now, in the projects that the caller operates.</summary>
    public Task<DeletionResult> ApplyRetentionAsync(
        bool dryRun = false,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            HttpMethod.Post,
            _transport.At("api/v1/retention/apply").With("dryRun", dryRun),
            cancellationToken
        );

    /// <summary>Applies the retention policies now. Fails with a conflict unless <paramref name="confirmation"/> is that of a current dry run.</summary>
    public Task<DeletionResult> ApplyRetentionAsync(
        string confirmation,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync(
            HttpMethod.Post,
            _transport.At("api/v1/retention/apply").With("confirm", confirmation),
            cancellationToken
        );

    /// <summary>Protects a resource from retention policies and from deletion without force.</summary>
    public async Task PinAsync(ResourceRef resource, CancellationToken cancellationToken = default)
    {
        using var _ = await _transport.SendAsync(
            Path("pins", resource).Call(HttpMethod.Put),
            cancellationToken
        );
    }

    /// <summary>Removes a pin, if there is one.</summary>
    public Task UnpinAsync(ResourceRef resource, CancellationToken cancellationToken = default) =>
        Path("pins", resource).DeleteAsync(cancellationToken);

    private Task<DeletionResult> SendAsync(
        HttpMethod method,
        GatewayPath path,
        CancellationToken cancellationToken
    ) =>
        _transport.SendAsync<DeletionResult>(
            path.Call(method) with
            {
                Waits = MaxWait,
            },
            cancellationToken
        );

    private GatewayPath Path(string collection, ResourceRef resource)
    {
        ArgumentNullException.ThrowIfNull(resource);
        return _transport.At("api/v1").Add(collection, resource.Kind, resource.Name);
    }
}
