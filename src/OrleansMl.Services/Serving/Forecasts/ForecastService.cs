using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>Forecasts the next steps of a series, for HTTP, grain calls and the console.</summary>
public sealed class ForecastService(SeriesHistories histories, ModelSignatures signatures)
{
    /// <summary>Builds the rows of a routed request, and has them predicted.</summary>
    /// <param name="predict">Runs the routed version.</param>
    /// <exception cref="InvalidInputException">The version is not a forecast, or the request does not fit it.</exception>
    public async Task<SeriesForecast> ForecastAsync(
        InferenceRoute route,
        ForecastRequest request,
        Func<InferenceRequest, ValueTask<InferenceResponse>> predict,
        CancellationToken cancellationToken
    )
    {
        var plan = await histories.GetPlanAsync(route.Version, cancellationToken);
        var steps = new NextSteps(
            plan,
            await signatures.GetAsync(route.Version, cancellationToken),
            request
        );
        var table = steps.ReadHistory()
            ?? await histories.GetTableAsync(route.Version, cancellationToken);
        return steps.ToForecast(await predict(steps.ToRequest(table)));
    }
}
