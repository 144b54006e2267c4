using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving;

/// <summary>
/// Runs a version locally on a serving silo, or else forwards to one, preferring silos that have it loaded. A version that requests a GPU goes
/// to a silo that has one. If that silo fails, the request is retried once on another, since predictions have no side effects.
/// If a silo has quarantined the version, the others are tried in turn.
/// </summary>
internal sealed class ClusterPredictor(
    ILocalPredictor local,
    ServingSilos silos,
    ServingGpus gpus,
    ModelRoutes routes,
    ClusterLinks? links = null,
    LoadQuarantine? quarantine = null
) : IVersionPredictor
{
    // A suspended silo cannot load models.
    private bool ServesHere =>
        local.Available && (links?.Status.IsSuspended is not true || silos.Up().Count == 0);

    public ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        ServesHere && !silos.HaveGpus && quarantine?.Contains(version) is not true
            ? local.PredictAsync(version, request, cancellationToken)
            : PredictAnywhereAsync(version, request, cancellationToken);

    public async ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        try
        {
            await LoadOnChosenSiloAsync(version, cancellationToken);
        }
        catch (Exception error) when (LoadQuarantine.Caused(error))
        {
            if (
                await TryPeersAsync(version, service =>
                    service.LoadAsync(version, cancellationToken)
                )
                is null
            )
                throw;
        }
    }

    private async ValueTask<InferenceResponse> PredictAnywhereAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await RouteAsync(version, request, cancellationToken);
        }
        catch (Exception error)
            when (LoadQuarantine.Caused(error) && MessageSizeFilter.Fits(request))
        {
            if (
                await TryPeersAsync(version, service =>
                    service.PredictAsync(version, request, cancellationToken)
                ) is
                { } response
            )
                return response;
            throw;
        }
    }

    /// <summary>Returns null if every other silo is down or has quarantined the version.</summary>
    private async Task<T?> TryPeersAsync<T>(
        ModelVersionId version,
        Func<IServingSiloService, Task<T>> call
    )
        where T : class
    {
        List<ServingSilo> tried = [];
        while (silos.ChoosePeer(version, tried) is { } peer)
        {
            try
            {
                return await OnAsync(peer, version, call);
            }
            catch (Exception error)
                when (error is OrleansMessageRejectionException || LoadQuarantine.Caused(error))
            {
                tried.Add(peer);
            }
        }

        return null;
    }

    private async ValueTask LoadOnChosenSiloAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var requested = await GetRequestAsync(version, cancellationToken);
        if (Choose(version, requested, but: null) is { } silo)
        {
            try
            {
                await OnAsync(silo, version, Load);
                return;
            }
            catch (OrleansMessageRejectionException)
            {
                if (Choose(version, requested, silo) is { } other)
                {
                    await OnAsync(other, version, Load);
                    return;
                }
            }
        }
        await local.GetSignatureAsync(version, cancellationToken);

        Task<ModelResidence> Load(IServingSiloService service) =>
            service.LoadAsync(version, cancellationToken);
    }

    private async ValueTask<InferenceResponse> RouteAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var requested = await GetRequestAsync(version, cancellationToken);
        var silo = Choose(version, requested, but: null);
        // A request that is too large to forward is still served, by this silo's CPU.
        if (silo is null || (local.Available && !MessageSizeFilter.Fits(request)))
            return await local.PredictAsync(version, request, cancellationToken);

        try
        {
            return await ForwardAsync(silo, version, request, cancellationToken);
        }
        catch (OrleansMessageRejectionException)
        {
            return Choose(version, requested, silo) is { } other
                ? await ForwardAsync(other, version, request, cancellationToken)
                : await local.PredictAsync(version, request, cancellationToken);
        }
    }

    private async ValueTask<ServingDevice> GetRequestAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        silos.HaveGpus
            ? ServingGpus.RequestOf(
                (await routes.GetAsync(version.Name, cancellationToken)).Serving.Policy
            )
            : ServingDevice.Cpu;

    /// <summary>Returns the silo to forward to, or null to run the version here.</summary>
    private ServingSilo? Choose(ModelVersionId version, ServingDevice requested, ServingSilo? but)
    {
        if (requested != ServingDevice.Cpu)
        {
            if (gpus.FindCandidates(version, requested).Count > 0)
                return null;
            if (silos.ChooseWithGpu(version, requested, but) is { } silo)
                return silo;
        }
        return ServesHere ? null : silos.Choose(version, but);
    }

    private Task<InferenceResponse> ForwardAsync(
        ServingSilo silo,
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        OnAsync(silo, version, service =>
            service.PredictAsync(version, request, cancellationToken)
        );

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
