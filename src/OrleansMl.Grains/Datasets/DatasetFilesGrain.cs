using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Datasets;

/// <inheritdoc cref="IDatasetFilesGrain"/>
[GrainType("dataset-files")]
internal sealed class DatasetFilesGrain(
    [PersistentState("dataset-files", GrainStorageNames.Default)]
        IPersistentState<DatasetFilesState> storage,
    IGrainContext context,
    ILogger<DatasetFilesGrain> logger
) : Grain, IDatasetFilesGrain
{
    private readonly DurableState<DatasetFilesState> _state = new(storage, context, logger);

    public Task<bool> TryPutAsync(
        int version,
        DatasetFiles files,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);

    public Task<DatasetFiles?> GetAsync(int version, CancellationToken cancellationToken) =>
        Task.FromResult(
            Contains(version)
                ? new DatasetFiles(
                    _state.Current.Shards.Get(version),
                    _state.Current.Packs.Get(version)
                )
                : null
        );

    public Task RemoveAsync(int version, CancellationToken cancellationToken)
    {
        if (!Contains(version))
            return Task.CompletedTask;

        var next = new DatasetFilesState
        {
            Shards = _state.Current.Shards.Without(version),
            Packs = _state.Current.Packs.Without(version),
        };
        return next.Shards.Slices.Count == 0 ? _state.ClearAsync() : _state.CommitAsync(next);
    }

    private bool Contains(int version) => _state.Current.Shards.Slices.ContainsKey(version);
}
