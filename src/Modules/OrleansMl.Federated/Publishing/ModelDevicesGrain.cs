using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Federated.Publishing;

/// <inheritdoc cref="IModelDevicesGrain"/>
[GrainType("model-devices")]
internal sealed class ModelDevicesGrain(
    [PersistentState("model-devices", GrainStorageNames.Default)]
        IPersistentState<ModelDevicesState> storage,
    IGrainContext context,
    ILogger<ModelDevicesGrain> logger
) : Grain, IModelDevicesGrain, IPurgeableGrain
{
    private readonly DurableState<ModelDevicesState> _state = new(storage, context, logger);

    public Task<IReadOnlyDictionary<string, AliasSetting>> GetAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult(_state.Current.Aliases);

    public Task SetAsync(string alias, AliasSetting setting, CancellationToken cancellationToken)
    {
        var aliases = _state.Current.Aliases.ToDictionary();
        aliases[alias] = setting;
        return _state.CommitAsync(new() { Aliases = aliases });
    }

    public Task PurgeAsync(int? version, CancellationToken cancellationToken) =>
        version is null && _state.Exists ? _state.ClearAsync() : Task.CompletedTask;
}
