using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Services.Serving;

/// <summary>
/// Runs a version locally on a serving silo, or else forwards to one, preferring silos that have it loaded. If that silo fails, the request is
/// retried once on another, since predictions have no side effects.
/// </summary>
internal sealed class ClusterPredictor(ILocalPredictor local, ServingSilos silos)
    : IVersionPredictor
{
    public ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        local.Available
            ? local.PredictAsync(version, request, cancellationToken)
            : new(
                ElsewhereAsync(
                    version,
                    service => service.PredictAsync(version, request, cancellationToken)
                )
            );

    public async ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        if (local.Available)
            await local.GetSignatureAsync(version, cancellationToken);
        else
            await ElsewhereAsync(version, service => service.LoadAsync(version, cancellationToken));
    }

    private async Task<T> ElsewhereAsync<T>(
        ModelVersionId version,
        Func<IServingSiloService, Task<T>> call
    )
    {
        var silo = silos.Choose(version, null);
        try
        {
            return await OnAsync(silo, version, call);
        }
        catch (OrleansMessageRejectionException)
        {
            return await OnAsync(silos.Choose(version, silo), version, call);
        }
    }

    private async Task<T> OnAsync<T>(
        ServingSilo silo,
        ModelVersionId version,
        Func<IServingSiloService, Task<T>> call
    )
    {
        silo.Begin();
        try
        {
            var response = await call(silos.At(silo));
            silo.MarkLoaded(version);
            return response;
        }
        finally
        {
            silo.End();
        }
    }
}
