using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Client.Maintenance;

/// <summary>Reports storage usage, collects garbage, verifies files and compacts the database.</summary>
public sealed class StorageClient : IStorageClient
{
    private readonly GatewayTransport _transport;

    internal StorageClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Gets the storage usage of the projects that the caller may read.</summary>
    /// <param name="project">Only this project, or null for all.</param>
    /// <param name="kind">Lists only resources of this kind, such as <c>model</c>; null lists all kinds.</param>
    /// <param name="limit">The maximum number of resources per project, largest first: 0 to 10,000. The default is 20.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The project or kind does not exist, or the cluster did not respond.</exception>
    public Task<StorageUsage> GetUsageAsync(
        string? project = null,
        string? kind = null,
        int? limit = null,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync<StorageUsage>(
            Path().With("project", project).With("kind", kind).With("limit", limit).Get(),
            cancellationToken
        );

    /// <summary>Deletes unreferenced files on every silo now. The caller must be a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">A silo did not respond.</exception>
    public Task<GarbageCollectionResult> CollectGarbageAsync(
        CancellationToken cancellationToken = default
    ) =>
        SendAsync<GarbageCollectionResult>(
            Path().Add("gc").Call(HttpMethod.Post),
            cancellationToken
        );

    /// <summary>Compacts the database. With SQLite, writes wait meanwhile. The caller must be a cluster administrator.</summary>
    /// <exception cref="OrleansMlException">The database is busy, the disk is too full, or the cluster did not respond.</exception>
    public Task<CompactionResult> CompactAsync(CancellationToken cancellationToken = default) =>
        SendAsync<CompactionResult>(Path().Add("compact").Call(HttpMethod.Post), cancellationToken);

    /// <summary>Checks the hashes of one page of stored files, in the store and on every silo. The caller must be a cluster administrator.</summary>
    /// <param name="repair">Whether to replace damaged copies with an intact one.</param>
    /// <param name="after">The previous page's <see cref="StorageVerification.Next"/>; null for the first page.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">A silo or the store did not respond.</exception>
    public Task<StorageVerification> VerifyAsync(
        bool repair = false,
        string? after = null,
        CancellationToken cancellationToken = default
    ) =>
        SendAsync<StorageVerification>(
            Path()
                .Add("verify")
                .With("repair", repair ? "true" : null)
                .With("after", after)
                .Call(HttpMethod.Post),
            cancellationToken
        );

    // Scanning a large store takes as long as a transfer.
    private Task<T> SendAsync<T>(GatewayCall call, CancellationToken cancellationToken) =>
        _transport.SendAsync<T>(call with { Transfer = true }, cancellationToken);

    private GatewayPath Path() => _transport.At("api/v1/storage");
}
