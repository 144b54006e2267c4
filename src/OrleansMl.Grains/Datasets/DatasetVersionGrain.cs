using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Grains.Datasets;

/// <summary>Keeps one version's manifest.</summary>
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
        if (_state.Current.Manifest is { } there)
        {
            if (
                there.CreatedAt != manifest.CreatedAt
                || !there
                    .Shards.Select(shard => shard.Artifact)
                    .SequenceEqual(manifest.Shards.Select(shard => shard.Artifact))
            )
                throw new ConflictException(
                    $"dataset version {manifest.Id} already exists with different shards; versions are immutable."
                );
            return;
        }
        // First: whoever asks for the version to be made repeats it until the record is there.
        await derivations.RecordAsync(Things.Describe(manifest), cancellationToken);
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
