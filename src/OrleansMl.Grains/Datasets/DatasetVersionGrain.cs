using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Grains.Datasets;

/// <summary>Stores the manifest of one dataset version.</summary>
[GrainType("dataset-version")]
internal sealed class DatasetVersionGrain(
    [PersistentState("dataset-version", GrainStorageNames.Default)]
        IPersistentState<DatasetVersionState> storage,
    Derivations derivations,
    IGrainContext context,
    ILogger<DatasetVersionGrain> logger
) : Grain, IDatasetVersionGrain, IMovableGrain
{
    private readonly DurableState<DatasetVersionState> _state = new(storage, context, logger);
    private DatasetManifest? _complete;

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public async Task CreateAsync(DatasetManifest manifest, CancellationToken cancellationToken)
    {
        if (await GetAsync(cancellationToken) is { } existing)
        {
            if (
                existing.CreatedAt != manifest.CreatedAt
                || !existing
                    .Shards.Select(shard => shard.Artifact)
                    .SequenceEqual(manifest.Shards.Select(shard => shard.Artifact))
            )
                throw new ConflictException(
                    $"dataset version {manifest.Id} already exists with different shards; versions are immutable."
                );
            return;
        }

        // Record lineage first: the caller retries until the manifest is stored, so lineage is never missed.
        await derivations.RecordAsync(LineageNodeIds.Describe(manifest), cancellationToken);
        await ReplaceAsync(manifest, cancellationToken);
    }

    public async Task<DatasetManifest?> GetAsync(CancellationToken cancellationToken)
    {
        if (_state.Current is not { SharesFiles: true, Manifest: { } stored })
            return _state.Current.Manifest;

        // The files are missing only if a deletion was interrupted.
        if (
            _complete is null
            && await FilesOf(stored).GetAsync(stored.Id.Version, cancellationToken) is { } files
        )
            _complete = stored with
            {
                Shards = files.Shards,
                ImagePacks = stored.ImagePacks is null ? null : files.Packs,
            };
        return _complete;
    }

    public async Task ReplaceAsync(DatasetManifest manifest, CancellationToken cancellationToken)
    {
        await _state.CommitAsync(new DatasetVersionState { Manifest = manifest });
        _complete = null;
        await FilesOf(manifest).RemoveAsync(manifest.Id.Version, cancellationToken);
    }

    public Task<PackedManifest?> GetPackedAsync(CancellationToken cancellationToken)
    {
        // After a failed write, the record may have another base than this activation knows.
        _state.ThrowIfBroken();
        return Task.FromResult(_state.Current.Packed);
    }

    public async Task PutPackedAsync(PackedManifest packed, CancellationToken cancellationToken)
    {
        var stored = _state.Current.Packed;
        if (stored is not null && stored.IsSameWrite(packed))
            return;

        var expected = stored is null ? 0 : stored.Revision + 1;
        if (packed.Revision != expected || _state.Current.Manifest is not null)
            throw new ConflictException(
                $"The manifest of dataset {packed.Header.Id} was changed by another request; repeat the command."
            );

        await _state.CommitAsync(new DatasetVersionState { Packed = packed });
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        _complete = null;
        // Even without SharesFiles, an interrupted write may have left the lists there.
        if (_state.Current.Manifest is { } stored)
            await FilesOf(stored).RemoveAsync(stored.Id.Version, cancellationToken);
        if (_state.Exists)
            await _state.ClearAsync();
    }

    private IDatasetFilesGrain FilesOf(DatasetManifest manifest) =>
        GrainFactory.GetGrain<IDatasetFilesGrain>(manifest.Id.Name);
}
