using System.Diagnostics;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Sequences;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>
/// The single prediction path for all entry points. It routes a request to a version using an immutable snapshot, completes its inputs,
/// runs the version, applies a learner's correction, notifies the observers, attaches the ID, and records latency and errors. Thread-safe.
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
    RequestStages? stages = null,
    PredictionMetrics? metrics = null,
    CalledVersions? called = null
)
{
    private readonly IInferenceObserver[] _observers = [.. observers];

    /// <summary>Selects the model version that serves a request.</summary>
    /// <exception cref="Contracts.NotFoundException">The model or version was not found.</exception>
    public async ValueTask<InferenceRoute> RouteAsync(
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await routes.GetAsync(call.Model, cancellationToken);
        if (
            int.TryParse(call.Reference, CultureInfo.InvariantCulture, out var version)
            && version > snapshot.Model.LatestVersion
        )
            snapshot = await routes.IncludeAsync(snapshot, version, cancellationToken);
        return traffic.Route(call, snapshot);
    }

    /// <summary>Runs the routed version, after the stages of its route have completed the request.</summary>
    /// <exception cref="Contracts.InvalidInputException">An input tensor is invalid.</exception>
    /// <exception cref="Contracts.OverloadedException">The version's request queue is full.</exception>
    /// <exception cref="Contracts.UnavailableException">The version is temporarily unavailable.</exception>
    public async ValueTask<InferenceResponse> PredictAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        RecordUse(route);
        using var span = PredictionTraces.IsOn ? PredictionTraces.Begin(route) : null;
        var timing =
            metrics is { IsOn: true } && route.Call is { IsUnmonitored: false, IsNested: false }
                ? metrics
                : null;
        var started = timing?.Start() ?? 0;
        try
        {
            var response = await (
                stages is null || RequestStages.CanSkip(route, request)
                    ? PredictCoreAsync(route, request, cancellationToken)
                    : PrepareAndPredictAsync(new(route, request), cancellationToken)
            );

            // A sequence stays on the version that it began on.
            if (response.Version != route.Version.Version)
                route = route with { Version = new(route.Version.Name, response.Version) };
            timing?.End(route, started, error: null, cancellationToken);
            return response;
        }
        catch (Exception error)
        {
            timing?.End(route, started, error, cancellationToken);
            // The rows of a table are counted once those at fault are known.
            if (error is InvalidInputException invalid && !route.Call.IsBatch)
                RecordRejection(route, Rejections.Of(invalid));
            span?.SetStatus(ActivityStatusCode.Error, error.Message)
                .SetTag("error.type", error.GetType().FullName);
            throw;
        }
    }

    /// <summary>Routes the request and runs the selected version.</summary>
    public async ValueTask<InferenceResponse> PredictAsync(
        InferenceCall call,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => await PredictAsync(await RouteAsync(call, cancellationToken), request, cancellationToken);

    /// <summary>Keeps the routed version from being deleted, if the caller chose it by its number.</summary>
    public void RecordUse(in InferenceRoute route)
    {
        if (route.Call is { NamesVersion: true, IsUnmonitored: false })
            called?.Record(route.Version);
    }

    /// <summary>Counts a request that was found invalid before it reached <see cref="PredictAsync(InferenceRoute, InferenceRequest, CancellationToken)"/>.</summary>
    public void RecordRejection(in InferenceRoute route, InvalidInputException error)
    {
        metrics?.End(route, metrics.Start(), error, CancellationToken.None);
        RecordRejection(route, Rejections.Of(error));
    }

    /// <summary>Returns how many rows with these inputs one request can explain within the cost limit; at least 1.</summary>
    /// <exception cref="Contracts.InvalidInputException">The inputs cannot be split into features.</exception>
    public int RowsPerExplanation(
        IReadOnlyList<InferenceTensor> inputs,
        ExplanationRequest explain
    ) => explainer?.RowsPerRequest(inputs, explain) ?? 1;

    /// <summary>Runs the routed version in its own column order, on tensors that were packed for the given inputs.</summary>
    internal async ValueTask<InferenceResponse> PredictAsync(
        InferenceRoute route,
        InferenceRequest request,
        IReadOnlyList<TensorSignature> packedFor,
        CancellationToken cancellationToken
    )
    {
        if (signatures is not null && packedFor.Any(input => input.Columns is not null))
        {
            var signature = await signatures.GetAsync(route.Version, cancellationToken);
            request = request with
            {
                Inputs = PackedInputs.Repack(request.Inputs, packedFor, signature),
            };
        }
        return await PredictAsync(route, request, cancellationToken);
    }

    /// <summary>Adds a correction to the route of the version that it was learned for.</summary>
    /// <param name="reference">The learner's reference. The call gets an ID if the traffic policy applies to it.</param>
    internal InferenceRoute WithCorrection(
        in InferenceRoute route,
        string reference,
        IOutputCorrection correction
    ) =>
        route with
        {
            Call = route.Call with { Reference = reference },
            Correction = correction,
            Prediction = route.Snapshot.Traffic?.Governs(reference) is true
                ? traffic.IssueId(route.Version)
                : default,
        };

    /// <inheritdoc cref="IInferenceObserver.FlushAsync"/>
    internal Task FlushAsync(string model, CancellationToken cancellationToken) =>
        Task.WhenAll(_observers.Select(observer => observer.FlushAsync(model, cancellationToken)));

    internal void RecordRejection(in InferenceRoute route, RejectionCount rejection)
    {
        if (route.Call.IsUnmonitored || route.Call.IsNested)
            return;
        foreach (var observer in _observers)
            observer.OnRejection(route, rejection);
    }

    /// <summary>Returns the same path with another way to run versions. It bypasses the response cache.</summary>
    internal ModelPredictor With(IVersionPredictor other) =>
        new(
            routes,
            other,
            traffic,
            _observers,
            explainer,
            sequences,
            cache: null,
            signatures,
            stages,
            metrics
        );

    /// <summary>Runs the routed version, bypassing the response cache.</summary>
    internal ValueTask<InferenceResponse> RunAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        route.IsInExperiment
            ? PredictWithTrafficPolicyAsync(route, request, cancellationToken)
            : predictor.PredictAsync(route.Version, request, cancellationToken);

    private async ValueTask<InferenceResponse> PrepareAndPredictAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    )
    {
        var chosen = await stages!.FindAsync(call, cancellationToken);
        foreach (var stage in chosen)
            call = await stage.PrepareAsync(call, cancellationToken);

        var response = await PredictCoreAsync(call.Route, call.Request, cancellationToken);
        foreach (var stage in chosen)
            response = stage.Finish(call, response);
        return response;
    }

    private async ValueTask<InferenceResponse> PredictCoreAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (route.Snapshot.Serving.Policy.Sequences is not null && route.IsSequence(request))
            return await PredictSequenceAsync(route, request, cancellationToken);

        // Before the cache and the observers, which must see the missing values.
        if (signatures is not null)
            request = OmittedInputs.Fill(
                await signatures.GetAsync(route.Version, cancellationToken),
                request
            );

        // Requests for an explanation bypass the cache: the explanation costs far more than the prediction anyway.
        InferenceResponse response;
        if (
            route.Snapshot.Cache is { } caching
            && cache is not null
            && request.Parameters.Explain is null
        )
            response = await cache.GetOrRunAsync(caching, route, request, this, cancellationToken);
        else
            response = await RunAsync(route, request, cancellationToken);
        if (response.IsCached && route.IsInExperiment)
            traffic.RecordCached(route);

        if (route.Correction is { } correction)
            response = correction.Apply(route, response);
        if (!route.Prediction.IsNone)
            response = response with { PredictionId = route.Prediction };

        // The explanation can still fail the request, so it comes before the observers. They see only the model's own outputs.
        var result = request.Parameters.Explain is { } explain
            ? await ExplainAsync(route, request, response, explain, cancellationToken)
            : response;

        foreach (var observer in _observers)
        {
            observer.OnPrediction(route, request, response);
            if (!await observer.WaitForStorageAsync(route, request))
                result = result with { IsUnstored = true };
        }

        return result;
    }

    // Sequence requests are neither counted in traffic statistics nor shadowed: a sequence is pinned to one version, and a shadow
    // would not have its state.
    private async ValueTask<InferenceResponse> PredictSequenceAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (sequences is null)
            throw new UnavailableException("This server does not support sequences.");

        var response = await sequences.StepAsync(route, request, cancellationToken);
        var servedRoute = route with
        {
            Version = new ModelVersionId(route.Version.Name, response.Version),
            Prediction = default,
        };
        foreach (var observer in _observers)
            observer.OnPrediction(servedRoute, request, response);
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

    /// <summary>Runs the version and records the outcome for the model's traffic policy.</summary>
    private async ValueTask<InferenceResponse> PredictWithTrafficPolicyAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var started = traffic.Start();
        try
        {
            var response = await predictor.PredictAsync(route.Version, request, cancellationToken);
            traffic.RecordSuccess(route, request, response, started);
            return response;
        }
        catch (Exception error)
        {
            traffic.RecordFailure(route, request, error);
            throw;
        }
    }
}
