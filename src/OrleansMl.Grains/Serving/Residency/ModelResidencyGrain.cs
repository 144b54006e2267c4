using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Grains.Serving.Residency;

/// <summary>Records which versions of a model an operator has unloaded. Changes are idempotent.</summary>
[GrainType("model-residency")]
internal sealed class ModelResidencyGrain(
    [PersistentState("model-residency", GrainStorageNames.Default)]
        IPersistentState<ModelResidencyState> state,
    IGrainContext context,
    ILogger<ModelResidencyGrain> logger
) : Grain, IModelResidencyGrain, IPurgeableGrain, IMovableGrain
{
    private readonly DurableState<ModelResidencyState> _state = new(state, context, logger);

    void IMovableGrain.MoveTo(SiloAddress silo) => _state.MoveTo(silo);

    public Task<bool> IsAllowedAsync(int version, CancellationToken cancellationToken) =>
        Task.FromResult(!_state.Current.Unloaded.Contains(version));

    public Task SetAsync(int version, bool allowed, CancellationToken cancellationToken)
    {
        var unloaded = _state.Current.Unloaded;
        if (unloaded.Contains(version) != allowed)
            return Task.CompletedTask;
        return _state.CommitAsync(
            _state.Current with
            {
                Unloaded = allowed
                    ? [.. unloaded.Where(other => other != version)]
                    : [.. unloaded, version],
            }
        );
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (version is { } number)
            await SetAsync(number, allowed: true, cancellationToken);
        else if (_state.Exists)
            await _state.ClearAsync();
    }
}
