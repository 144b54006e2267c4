using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Recommendations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Recommendations;

/// <summary>Recommends items, for HTTP, grain calls, typed calls in a silo and the console.</summary>
public sealed class RecommendationService(
    InClusterPredictions predictions,
    ModelPredictor models,
    ModelSignatures signatures,
    Lazy<IInputFeatures> features
)
{
    private const int MaxKeyLength = 200;

    /// <summary>Returns the routing key that keeps a request's user on one version of a split.</summary>
    public static string? KeyOf(RecommendationRequest? request) =>
        request?.User is { Length: > 0 } user ? user[..Math.Min(user.Length, MaxKeyLength)] : null;

    /// <inheritdoc cref="IRecommendationGrain.RecommendAsync"/>
    public async Task<RecommendationResponse> RecommendAsync(
        InferenceCall call,
        RecommendationRequest request,
        CancellationToken cancellationToken
    )
    {
        var route = await predictions.RouteAsync(
            call with
            {
                Key = KeyOf(request),
            },
            cancellationToken
        );
        var (response, _) = await RecommendAsync(
            route,
            request,
            rows => models.PredictAsync(route, rows, cancellationToken),
            cancellationToken
        );
        return response;
    }

    /// <summary>Builds the row of a routed request, and has it predicted.</summary>
    /// <param name="predict">Runs the routed version.</param>
    /// <inheritdoc cref="RecommendationCall.Read" path="/returns"/>
    /// <exception cref="InvalidInputException">The version is not a recommender, or the request is invalid.</exception>
    public async Task<(RecommendationResponse Response, bool[] AreIntegers)> RecommendAsync(
        InferenceRoute route,
        RecommendationRequest request,
        Func<InferenceRequest, ValueTask<InferenceResponse>> predict,
        CancellationToken cancellationToken
    )
    {
        var call = new RecommendationCall(
            route.Version,
            await signatures.GetAsync(route.Version, cancellationToken),
            request
        );
        var row = call.ToRequest();
        if (call.AddsToStoredHistory)
        {
            var stored = await features.Value.CompleteAsync(
                route.Version,
                row,
                isJoined: false,
                cancellationToken
            );
            row = call.AddHistory(stored.Request);
        }

        return call.Read(await predict(row));
    }
}
