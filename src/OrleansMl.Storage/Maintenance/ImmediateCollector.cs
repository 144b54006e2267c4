using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Storage.Maintenance;

/// <summary>Collects garbage without a grace period.</summary>
/// <remarks>
/// The order of the steps makes this safe without comparing clocks: read a file's timestamp, check that no silo has the file pending,
/// check that it has no reference, and delete it only if its timestamp is unchanged. A writer that began before the second step is
/// still pending or has added its reference. A later writer changes the timestamp. S3 cannot compare and delete in one step, so the
/// second step also claims the files of a shared store, and later writers wait until the claim is released.
/// </remarks>
internal sealed class ImmediateCollector(
    IArtifactStore store,
    LocalArtifactStore local,
    IArtifactReferences references,
    TimeProvider time
) : IImmediateCollector
{
    private const int BatchSize = 5_000;
    private const int FilesPerClaim = 100;

    // A later write must get a later timestamp, and object stores have a resolution of one second.
    private static readonly TimeSpan ObjectResolution = TimeSpan.FromMilliseconds(1_100);

    private readonly IArtifactStore _origin = (store as CachedArtifactStore)?.Remote ?? local;

    public bool IsStoreShared => store is CachedArtifactStore;

    public async Task<GarbageCollectionResult> CollectAsync(
        IReadOnlyCollection<ArtifactId>? only,
        bool dryRun,
        Func<ArtifactId[], Task<IReadOnlySet<ArtifactId>>> findPending,
        CancellationToken cancellationToken
    )
    {
        var files = only is null
            ? _origin.ListAsync(cancellationToken)
            : only.ToAsyncEnumerable()
                .Select(async (id, token) => await _origin.FindAsync(id, token))
                .OfType<ArtifactInfo>();

        var total = new GarbageCollectionResult();
        await foreach (var batch in files.Chunk(BatchSize).WithCancellation(cancellationToken))
        {
            var unreferenced = await references.FindUnreferencedAsync(
                [.. batch.Select(file => file.Id)],
                cancellationToken
            );
            if (unreferenced.Count == 0)
                continue;

            if (_origin is ObjectArtifactStore && !dryRun)
                await Task.Delay(ObjectResolution, time, cancellationToken);
            foreach (
                var candidates in batch
                    .Where(file => unreferenced.Contains(file.Id))
                    .Chunk(FilesPerClaim)
            )
                total = await DeleteAsync(
                    candidates,
                    total,
                    dryRun,
                    findPending,
                    cancellationToken
                );
        }

        return total;
    }

    public async Task<GarbageCollectionResult> TrimCacheAsync(
        IReadOnlyCollection<ArtifactId>? only,
        CancellationToken cancellationToken
    )
    {
        var kept = store is CachedArtifactStore cache
            ? await cache.TrimAsync(references, only, cancellationToken)
            : [];
        return new() { KeptFiles = kept.Count, KeptBytes = kept.Sum(file => file.Bytes) };
    }

    private async Task<GarbageCollectionResult> DeleteAsync(
        ArtifactInfo[] files,
        GarbageCollectionResult total,
        bool dryRun,
        Func<ArtifactId[], Task<IReadOnlySet<ArtifactId>>> findPending,
        CancellationToken cancellationToken
    )
    {
        var claimedAt = time.GetTimestamp();
        var ids = Array.ConvertAll(files, file => file.Id);
        var pending = await findPending(ids);
        var garbage = await references.FindUnreferencedAsync(ids, cancellationToken);

        foreach (var file in files.Where(file => garbage.Contains(file.Id)))
        {
            if (
                !pending.Contains(file.Id)
                && time.GetElapsedTime(claimedAt) < PendingArtifacts.ClaimLifetime / 2
                && await TryDeleteAsync(file, dryRun, cancellationToken)
            )
                total = total with
                {
                    DeletedFiles = total.DeletedFiles + 1,
                    DeletedBytes = total.DeletedBytes + file.Bytes,
                };
            // A concurrent collection may have deleted the file first.
            else if (await _origin.FindAsync(file.Id, cancellationToken) is not null)
                total = total with
                {
                    KeptFiles = total.KeptFiles + 1,
                    KeptBytes = total.KeptBytes + file.Bytes,
                };
        }

        return total;
    }

    private async Task<bool> TryDeleteAsync(
        ArtifactInfo file,
        bool dryRun,
        CancellationToken cancellationToken
    ) =>
        dryRun
            ? IsStoreShared || !local.IsHeld(file.Id)
            : await ((IArtifactExpiry)_origin).DeleteOlderAsync(
                file.Id,
                file.StoredAt.AddTicks(1),
                cancellationToken
            );
}
