using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>Stores model files as parts in another store, and gives readers the whole files under their usual IDs. Thread-safe.</summary>
/// <remarks>
/// Every part is stored again with each file, which resets its age and marks it as pending, and a reference to a file counts for its
/// parts. A part therefore has the protection that the whole file would have. Listing and deleting see only the parts, so nothing but
/// garbage collection removes a split file.
/// </remarks>
internal sealed class SplitArtifactStore(
    IArtifactStore inner,
    LocalArtifactStore local,
    SqlArtifactLayouts layouts
) : IArtifactStore, ILocalArtifacts, IArtifactExpiry, IArtifactStoreHealth, IDisposable
{
    private const int ConcurrentLookups = 16;

    private readonly AssembledFiles _assembled = new(inner, local);

    /// <summary>The store of whole files and parts, on which garbage collection works.</summary>
    public bool IsShared => inner is ILocalArtifacts { IsShared: true };

    public IArtifactStore Inner => inner;

    public string? Problem =>
        ((inner as CachedArtifactStore)?.Remote as IArtifactStoreHealth)?.Problem;

    public Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken) =>
        inner.PutAsync(content, cancellationToken);

    public async Task<ArtifactInfo> PutModelAsync(Stream file, CancellationToken cancellationToken)
    {
        if (await ArtifactLayout.SplitAsync(file, PutPartAsync, cancellationToken) is { } layout)
            return await layouts.PutAsync(layout, cancellationToken);

        file.Position = 0;
        return await inner.PutAsync(file, cancellationToken);

        async Task<ArtifactId> PutPartAsync(IReadOnlyList<(long, long)> ranges)
        {
            await using var part = new RangesStream(file, ranges);
            return (await inner.PutAsync(part, cancellationToken)).Id;
        }
    }

    public async Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        try
        {
            if (await inner.FindAsync(id, cancellationToken) is { } whole)
                return whole;
        }
        catch (Exception error) when (MayBeSplit(error))
        {
            if (await FindSplitAsync(id, cancellationToken) is { } split)
                return split;
            throw;
        }

        return await FindSplitAsync(id, cancellationToken);
    }

    public Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    ) =>
        ReadAsync(
            id,
            () => inner.OpenReadAsync(id, range, cancellationToken),
            lease =>
            {
                var file = lease.OpenRead();
                (file.Position, var length) = ArtifactReadStream.Cut(range, file.Length);
                return new ArtifactReadStream(file, id, "its parts", length, whole: false, lease);
            },
            cancellationToken
        );

    public Task<IArtifactLease> AcquireAsync(ArtifactId id, CancellationToken cancellationToken) =>
        ReadAsync(
            id,
            () => ((ILocalArtifacts)inner).AcquireAsync(id, cancellationToken),
            lease => lease,
            cancellationToken
        );

    public Task<IArtifactLease> AcquireVerifiedAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        local.Suspect(id);
        return AcquireAsync(id, cancellationToken);
    }

    public IAsyncEnumerable<ArtifactInfo> ListAsync(CancellationToken cancellationToken) =>
        inner.ListAsync(cancellationToken);

    public Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken) =>
        inner.DeleteAsync(id, cancellationToken);

    public Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    ) => ((IArtifactExpiry)inner).DeleteOlderAsync(id, storedBefore, cancellationToken);

    public void Dispose() => (inner as IDisposable)?.Dispose();

    // The parts may be on this silo although a peer or the remote store cannot be asked for the whole file.
    private static bool MayBeSplit(Exception error) => error is IOException or UnavailableException;

    // Whole files come first, so that reading them does not need the database.
    private async Task<T> ReadAsync<T>(
        ArtifactId id,
        Func<Task<T>> readWhole,
        Func<IArtifactLease, T> readAssembled,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await readWhole();
        }
        catch (Exception error) when (MayBeSplit(error))
        {
            if (await layouts.FindAsync(id, cancellationToken) is not { Layout: { } layout })
                throw;

            var lease = await _assembled.AcquireAsync(layout, cancellationToken);
            try
            {
                return readAssembled(lease);
            }
            catch
            {
                lease.Dispose();
                throw;
            }
        }
    }

    private async Task<ArtifactInfo?> FindSplitAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        if (await layouts.FindAsync(id, cancellationToken) is not { Layout: { } layout } info)
            return null;

        foreach (var batch in layout.GetStoredFiles().Keys.Chunk(ConcurrentLookups))
        {
            var found = await Task.WhenAll(
                batch.Select(part => inner.FindAsync(part, cancellationToken))
            );
            if (found.Contains(null))
                return null;
        }

        return info;
    }
}
