using System.Diagnostics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Sequences;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>
/// The one way from a call to an answer, for every way in: HTTP, gRPC, jobs, events, pipelines. First the route, from an
/// immutable snapshot; then the version's run. Thread-safe.
/// </summary>
public sealed class ModelPredictor(
    ModelRoutes routes,
    IVersionPredictor predictor,
    TrafficRouter traffic,
    IEnumerable<IInferenceObserver> observers,
    ModelExplainer? explainer = null,
    ISequenceRunner? sequences = null,
    ResponseCache? cache = null,
    ModelSignatures? signatures = null,
    Lazy<IInputFeatures>? features = null
)
{
    private readonly IInferenceObserver[] _observers = [.. observers];

    /// <summary>Chooses the version that answers a call.</summary>
    /// <exception cref="Contracts.NotFoundException">No such model or version.</exception>
    public async ValueTask<InferenceRoute> RouteAsync(
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await routes.GetAsync(call.Model, cancellationToken);
        if (int.TryParse(call.Reference, out var version) && version > snapshot.Model.LatestVersion)
            snapshot = await routes.IncludeAsync(snapshot, version, cancellationToken);
        return traffic.Route(call, snapshot);
    }

    /// <summary>Runs the chosen version.</summary>
    /// <exception cref="Contracts.InvalidInputException">A tensor is wrong.</exception>
    /// <exception cref="Contracts.OverloadedException">Too many calls wait for the version.</exception>
    /// <exception cref="Contracts.UnavailableException">The version can't answer now.</exception>
    public ValueTask<InferenceResponse> PredictAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        PredictionTraces.IsOn ? TraceAsync(route, request, cancellationToken)
        : features is null || signatures!.HasNoFeatures(route.Version)
            ? AnswerAsync(route, request, cancellationToken)
        : CompleteAsync(route, request, cancellationToken);

    /// <summary>Routes and runs.</summary>
    public async ValueTask<InferenceResponse> PredictAsync(
        InferenceCall call,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => await PredictAsync(await RouteAsync(call, cancellationToken), request, cancellationToken);

    /// <summary>Runs the chosen version, without a look into the cache.</summary>
    internal ValueTask<InferenceResponse> RunAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        route.Prediction.IsNone
            ? predictor.PredictAsync(route.Version, request, cancellationToken)
            : PredictGovernedAsync(route, request, cancellationToken);

    private async ValueTask<InferenceResponse> TraceAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        using var span = PredictionTraces.Begin(route);
        try
        {
            return await CompleteAsync(route, request, cancellationToken);
        }
        catch (Exception error)
        {
            span?.SetStatus(ActivityStatusCode.Error, error.Message)
                .SetTag("error.type", error.GetType().FullName);
            throw;
        }
    }

    /// <summary>Answers once the features that the caller left out are there.</summary>
    private async ValueTask<InferenceResponse> CompleteAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (features is null || signatures!.HasNoFeatures(route.Version))
            return await AnswerAsync(route, request, cancellationToken);
        // Fetching the signature records whether the version has features.
        await signatures.GetAsync(route.Version, cancellationToken);
        if (signatures.HasNoFeatures(route.Version))
            return await AnswerAsync(route, request, cancellationToken);
        var (whole, snapshot, summary) = await features.Value.CompleteAsync(
            route.Version,
            request,
            route.Call.IsJoined,
            cancellationToken
        );
        var response = await AnswerAsync(route, whole, cancellationToken);
        return snapshot is null
            ? response
            : response with
            {
                FeatureSnapshot = snapshot,
                Features = summary,
            };
    }

    private async ValueTask<InferenceResponse> AnswerAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (route.Snapshot.Serving.Policy.Sequences is not null && route.IsSequence(request))
            return await StepAsync(route, request, cancellationToken);
        // An explained answer is computed: its explanation costs a thousand times as much.
        var response =
            route.Snapshot.Cache is { } caching
            && cache is not null
            && request.Parameters.Explain is null
                ? await cache.AnswerAsync(caching, route, request, this, cancellationToken)
            : route.Prediction.IsNone
                ? await predictor.PredictAsync(route.Version, request, cancellationToken)
            : await PredictGovernedAsync(route, request, cancellationToken);
        foreach (var observer in _observers)
            observer.Answered(route, request, response);
        return request.Parameters.Explain is { } explain
            ? await ExplainAsync(route, request, response, explain, cancellationToken)
            : response;
    }

    // Neither counted by the model's traffic nor shadowed: a later call has no choice of version, and a shadow has no state.
    private async ValueTask<InferenceResponse> StepAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (sequences is null)
            throw new UnavailableException("This server does not support sequences.");
        var response = await sequences.StepAsync(route, request, cancellationToken);
        var answered = route with
        {
            Version = new ModelVersionId(route.Version.Name, response.Version),
            Prediction = default,
        };
        foreach (var observer in _observers)
            observer.Answered(answered, request, response);
        return response;
    }

    private async ValueTask<InferenceResponse> ExplainAsync(
        InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response,
        ExplanationRequest explain,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (explainer is null)
                throw new InvalidInputException(
                    "explain: this server does not support explanations."
                );
            var explanation = await explainer.ExplainAsync(
                route,
                request,
                explain,
                cancellationToken
            );
            return response with { Outputs = [.. response.Outputs, .. explanation] };
        }
        catch
        {
            response.Release();
            throw;
        }
    }

    private async ValueTask<InferenceResponse> PredictGovernedAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var started = traffic.Start();
        try
        {
            var response = await predictor.PredictAsync(route.Version, request, cancellationToken);
            traffic.Answered(route, request, response, started);
            return response;
        }
        catch (Exception error)
        {
            traffic.Failed(route, request, error);
            throw;
        }
    }
}
