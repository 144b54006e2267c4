using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Grains.Serving.Forecasts;

/// <summary>Stateless, reentrant entry point for the next steps of a series.</summary>
[GrainType("forecast")]
[StatelessWorker]
[Reentrant]
internal sealed class ForecastGrain(
    InClusterPredictions predictions,
    ModelPredictor models,
    ForecastService forecaster
) : Grain, IForecastGrain
{
    public async Task<SeriesForecast> ForecastAsync(
        string reference,
        ForecastRequest request,
        CancellationToken cancellationToken
    )
    {
        var route = await predictions.RouteAsync(
            new(this.GetPrimaryKeyString(), reference),
            cancellationToken
        );
        return await forecaster.ForecastAsync(
            route,
            request,
            rows => models.PredictAsync(route, rows, cancellationToken),
            cancellationToken
        );
    }
}
