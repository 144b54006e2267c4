using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Deltas;

namespace OrleansMl.Grains.Datasets;

/// <summary>
/// Reads and writes the manifests of one dataset, for its grain. Before a version changes or is deleted, the versions that are based on it
/// get another base. Each write leaves every version readable, so a silo may fail between any two.
/// </summary>
internal sealed class ManifestStore(string name, IGrainFactory grains, Func<DatasetState> state)
{
    // An append reads its parent and its base, and then the new version. A chain's manifests share their items.
    private const int CachedChains = 3;

    private readonly List<Link> _recent = [];

    private DeltaBases Bases =>
        new(state().Versions.Concat(state().Trashed ?? []).Select(entry => entry.Version));

    /// <summary>Returns a version's whole manifest, or null if none is stored.</summary>
    public async Task<DatasetManifest?> ReadAsync(int version, CancellationToken cancellationToken)
    {
        if (await ReadChainAsync(version, cancellationToken) is not { } link)
            return null;

        _recent.Remove(link);
        _recent.Add(link);
        if (_recent.Count > CachedChains)
            _recent.RemoveAt(0);
        return link.Manifest;
    }

    public async Task<PackedManifest> PackAsync(
        DatasetManifest manifest,
        CancellationToken cancellationToken
    )
    {
        // A version that replaces the rows has little in common with earlier ones.
        if (manifest.Parent is null || Bases.BaseOf(manifest.Id.Version) is not { } basis)
            return PackedManifest.Of(manifest, basis: null);

        return PackedManifest.Of(manifest, await ReadAsync(basis, cancellationToken));
    }

    /// <summary>Stores the manifest of a commit, and returns the whole of it. Idempotent.</summary>
    public async Task<DatasetManifest> CreateAsync(
        PendingCommit pending,
        CancellationToken cancellationToken
    )
    {
        var version = pending.Manifest.Id.Version;
        if (pending.Packed is not { } packed)
        {
            await Grain(version).CreateAsync(pending.Manifest, cancellationToken);
            return pending.Manifest;
        }

        await Grain(version).PutPackedAsync(packed, cancellationToken);
        return (await ReadAsync(version, cancellationToken))!;
    }

    /// <summary>Replaces a manifest with one that an erasure has rewritten.</summary>
    public async Task ReplaceAsync(DatasetManifest manifest, CancellationToken cancellationToken)
    {
        var version = manifest.Id.Version;
        var dependents = await FindDependentsAsync([version], cancellationToken);
        foreach (var dependent in dependents)
            await RepackAsync(dependent, isDetached: true, cancellationToken);

        Evict(version);
        if (await FindPackedAsync(version, cancellationToken) is { } stored)
            await OverwriteAsync(
                stored,
                await PackAsync(manifest, cancellationToken),
                cancellationToken
            );
        else
            await Grain(version).ReplaceAsync(manifest, cancellationToken);

        foreach (var dependent in dependents)
            await RepackAsync(dependent, isDetached: false, cancellationToken);
    }

    /// <summary>Deletes the manifests of versions that the dataset no longer lists. Idempotent.</summary>
    public async Task DeleteAsync(IReadOnlyList<int> versions, CancellationToken cancellationToken)
    {
        foreach (var dependent in await FindDependentsAsync(versions, cancellationToken))
            await RepackAsync(dependent, isDetached: false, cancellationToken);

        foreach (var version in versions)
        {
            Evict(version);
            await Grain(version).DeleteAsync(cancellationToken);
        }
    }

    private async Task<Link?> ReadChainAsync(int version, CancellationToken cancellationToken)
    {
        if (
            _recent.Select(chain => chain.Find(version)).FirstOrDefault(link => link is not null) is
            { } cached
        )
            return cached;

        if (await FindPackedAsync(version, cancellationToken) is not { } packed)
            return await Grain(version).GetAsync(cancellationToken) is { } whole
                ? new(whole, basis: null)
                : null;

        var basis = packed.Base is { } number
            ? await ReadChainAsync(number, cancellationToken)
            : null;
        return new(packed.Unpack(basis?.Manifest), basis);
    }

    private async Task<List<int>> FindDependentsAsync(
        IReadOnlyList<int> versions,
        CancellationToken cancellationToken
    )
    {
        List<int> dependents = [];
        foreach (
            var candidate in versions.SelectMany(Bases.FindPossibleDependents).Distinct().Order()
        )
        {
            if (
                await FindPackedAsync(candidate, cancellationToken) is { Base: { } basis }
                && versions.Contains(basis)
            )
                dependents.Add(candidate);
        }
        return dependents;
    }

    private async Task RepackAsync(
        int version,
        bool isDetached,
        CancellationToken cancellationToken
    )
    {
        var stored = (await FindPackedAsync(version, cancellationToken))!;
        var manifest = (await ReadAsync(version, cancellationToken))!;
        var next = isDetached
            ? PackedManifest.Of(manifest, basis: null)
            : await PackAsync(manifest, cancellationToken);
        await OverwriteAsync(stored, next, cancellationToken);
    }

    private Task OverwriteAsync(
        PackedManifest stored,
        PackedManifest next,
        CancellationToken cancellationToken
    ) =>
        Grain(stored.Header.Id.Version)
            .PutPackedAsync(next with { Revision = stored.Revision + 1 }, cancellationToken);

    private Task<PackedManifest?> FindPackedAsync(
        int version,
        CancellationToken cancellationToken
    ) => Grain(version).GetPackedAsync(cancellationToken);

    private void Evict(int version)
    {
        var shortened = _recent.ConvertAll(chain =>
            chain.Find(version) is { } link ? link.Base : chain
        );
        _recent.Clear();
        _recent.AddRange(shortened.OfType<Link>());
    }

    private IDatasetVersionGrain Grain(int version) =>
        grains.GetGrain<IDatasetVersionGrain>(new DatasetVersionId(name, version).ToString());

    /// <summary>A manifest and the chain of bases that it was read through.</summary>
    private sealed class Link(DatasetManifest manifest, Link? basis)
    {
        public DatasetManifest Manifest => manifest;

        public Link? Base => basis;

        public Link? Find(int version) =>
            manifest.Id.Version == version ? this : basis?.Find(version);
    }
}
