using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Forecasts;

namespace OrleansMl.Gateway.Serving.Forecasts;

/// <summary>The next steps of a series.</summary>
internal static class ForecastEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict);
        models
            .MapPost("/{model}/forecast", (string model, HttpContext context) =>
                ForecastAsync(model, "", context)
            )
            .WithName("forecastWithModel")
            .WithSummary("Forecast the next steps of a series")
            .TakesBody(typeof(ForecastBody))
            .Produces<SeriesForecast>();
        models
            .MapPost("/{model}/versions/{reference}/forecast", ForecastAsync)
            .WithName("forecastWithModelVersion")
            .WithSummary("Forecast the next steps of a series with a specific version")
            .TakesBody(typeof(ForecastBody))
            .Produces<SeriesForecast>();
    }

    private static async Task<SeriesForecast> ForecastAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var body = await RequestBodies.ReadJsonAsync<ForecastBody>(
            context,
            context.Options.MaxInferenceBytes
        );
        var service = context.RequestServices.GetRequiredService<InferenceService>();
        var route = await service.RouteAsync(model, reference, context);
        return await context
            .RequestServices.GetRequiredService<ForecastService>()
            .ForecastAsync(
                route,
                body.ToRequest(),
                rows => service.RunAsync(route, rows, bodyBytes: -1, context),
                context.RequestAborted
            );
    }
}
