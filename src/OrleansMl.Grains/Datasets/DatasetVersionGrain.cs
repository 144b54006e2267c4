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
) : Grain, IDatasetVersionGrain
{
    private readonly DurableState<DatasetVersionState> _state = new(storage, context, logger);

    public async Task CreateAsync(DatasetManifest manifest, CancellationToken cancellationToken)
    {
        if (_state.Current.Manifest is { } existing)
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
        await _state.CommitAsync(new DatasetVersionState { Manifest = manifest });
    }

    public Task<DatasetManifest?> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_state.Current.Manifest);

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        if (_state.Exists)
            await _state.ClearAsync();
    }
}
