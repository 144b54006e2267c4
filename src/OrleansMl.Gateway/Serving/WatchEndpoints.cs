using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Serving;

/// <summary>Endpoints for monitoring live predictions.</summary>
internal static class WatchEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .InArea("Watching")
            .Needs(Permission.Read, ModelScope.Route)
            .OwnerOnly();
        models
            .MapGet("/{model}/watch", GetAsync)
            .WithSummary(
                "Compare the live statistics of a model's versions with those of the training data"
            );
        models
            .MapGet("/{model}/alerts", AlertsAsync)
            .WithSummary("List active and recently cleared alerts, newest first");
    }

    private static async Task<WatchSnapshot> GetAsync(string model, HttpContext context)
    {
        var watch = await context.OfModelAsync<IModelWatchGrain>(model);
        return await watch.GetAsync(context.RequestAborted);
    }

    private static async Task<IReadOnlyList<AlertSnapshot>> AlertsAsync(
        string model,
        HttpContext context
    )
    {
        var watch = await context.OfModelAsync<IModelWatchGrain>(model);
        return await watch.GetAlertsAsync(context.RequestAborted);
    }
}
