using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Artifacts.Splitting;

/// <summary>
/// Stores model files as parts in another store, and changed files as patches. Readers get the whole files under their usual IDs.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Every part but a patch's base is stored again with each file, which resets its age and marks it as pending, and a reference to a file counts for its
/// parts. A part therefore has the protection that the whole file would have. Listing and deleting see only the parts, so nothing but
/// garbage collection removes a split file.
/// </remarks>
internal sealed class SplitArtifactStore(
    IArtifactStore inner,
    LocalArtifactStore local,
    SqlArtifactLayouts layouts,
    IClusterUpgrade upgrade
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

    public async Task<ArtifactInfo> PutChangedAsync(
        Stream file,
        ArtifactId original,
        CancellationToken cancellationToken
    )
    {
        // The previous release cannot apply a patch.
        if (
            !await upgrade.IsOpenAsync(cancellationToken)
            && await TryPatchAsync(file, original, cancellationToken) is { } patched
        )
            return patched;

        file.Position = 0;
        return await inner.PutAsync(file, cancellationToken);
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

    private async Task<ArtifactInfo?> TryPatchAsync(
        Stream file,
        ArtifactId original,
        CancellationToken cancellationToken
    )
    {
        // A base is always a whole file, so a read applies one patch however often the file has changed.
        var basis = await layouts.FindAsync(original, cancellationToken)
            is { Assembly: ArtifactPatch earlier }
            ? earlier.Base.Id
            : original;
        if (await inner.FindAsync(basis, cancellationToken) is null)
            return null;

        using var lease = await ((ILocalArtifacts)inner).AcquireAsync(basis, cancellationToken);
        await using var content = lease.OpenRead();
        if (
            Math.Max(file.Length, content.Length) > ArtifactPatch.MaxBytes
            || await ArtifactPatch.CompareAsync(file, content, cancellationToken)
                is not var (id, difference)
            || id == basis
        )
            return null;

        using var bytes = new MemoryStream(difference);
        var stored = await inner.PutAsync(bytes, cancellationToken);
        return await layouts.TryPutAsync(
            new(id, file.Length, (basis, content.Length), (stored.Id, stored.Bytes)),
            cancellationToken
        );
    }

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
            if (await layouts.FindAsync(id, cancellationToken) is not { Assembly: { } assembly })
                throw;

            var lease = await _assembled.AcquireAsync(assembly, cancellationToken);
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
        if (await layouts.FindAsync(id, cancellationToken) is not { Assembly: { } assembly } info)
            return null;

        foreach (var batch in assembly.GetStoredFiles().Keys.Chunk(ConcurrentLookups))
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
