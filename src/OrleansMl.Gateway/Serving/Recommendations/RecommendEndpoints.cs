using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Gateway.Serving.Recommendations;

/// <summary>The best items for a user or a history.</summary>
internal static class RecommendEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict);
        models
            .MapPost("/{model}/recommend", (string model, HttpContext context) =>
                RecommendAsync(model, "", context)
            )
            .WithName("recommendWithModel")
            .WithSummary("Recommend items for a user or a history")
            .TakesBody(typeof(RecommendBody))
            .Produces<RecommendResult>();
        models
            .MapPost("/{model}/versions/{reference}/recommend", RecommendAsync)
            .WithName("recommendWithModelVersion")
            .WithSummary("Recommend items with a specific version")
            .TakesBody(typeof(RecommendBody))
            .Produces<RecommendResult>();
    }

    private static async Task<RecommendResult> RecommendAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var body = await RequestBodies.ReadJsonAsync<RecommendBody>(
            context,
            context.Options.MaxInferenceBytes
        );
        var request = body.ToRequest();

        var service = context.RequestServices.GetRequiredService<InferenceService>();
        var route = await service.RouteAsync(
            model,
            reference,
            context,
            RecommendationService.KeyOf(request)
        );
        var (response, areIntegers) = await context
            .RequestServices.GetRequiredService<RecommendationService>()
            .RecommendAsync(
                route,
                request,
                row => service.RunAsync(route, row, bodyBytes: -1, context),
                context.RequestAborted
            );
        return RecommendResult.Of(response, areIntegers);
    }
}
