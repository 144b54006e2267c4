using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Retraining.Routes;

/// <summary>The route that explains a stored prediction. It is a POST, so that a person's key is in no URL.</summary>
internal static class StoredPredictionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapGroup("/api/v1/models")
            .InArea("Traffic")
            .Needs(Permission.Report, ModelScope.Route)
            .OwnerOnly()
            .MapPost("/{model}/predictions/explain", ExplainAsync)
            .WithName("explainStoredPrediction")
            .WithSummary(
                "Explain a stored prediction, named by its ID or key, with the version and the inputs that it had"
            )
            .Accepts<StoredPredictionQuery>("application/json");

    private static async Task<PredictionExplanation> ExplainAsync(string model, HttpContext context)
    {
        var query = await RequestBodies.ReadJsonAsync<StoredPredictionQuery>(context);
        var grain = await context.OfModelAsync<IPredictionExplanationGrain>(model);
        return await grain.ExplainAsync(query, context.RequestAborted);
    }
}
