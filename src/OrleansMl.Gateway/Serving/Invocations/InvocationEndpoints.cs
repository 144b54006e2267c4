using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Predictions for callers that were written for <c>mlflow models serve</c>.</summary>
internal static class InvocationEndpoints
{
    private const string Csv = "text/csv";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict)
            .WithMetadata(ServedCall.Metadata);
        models
            .MapPost(
                "/{model}/invocations",
                (string model, InferenceService service, HttpContext context) =>
                    InvokeAsync(model, "", service, context)
            )
            .WithName("invokeModel")
            .WithSummary(
                "Get predictions in the request and response formats of 'mlflow models serve'"
            )
            .Accepts<Stream>("application/json", Csv, "*/*")
            .Produces<InvocationResponse>();
        models
            .MapPost("/{model}/versions/{reference}/invocations", InvokeAsync)
            .WithName("invokeModelVersion")
            .WithSummary(
                "Get predictions from a specific version in the formats of 'mlflow models serve'"
            )
            .Accepts<Stream>("application/json", Csv, "*/*")
            .Produces<InvocationResponse>();
    }

    private static async Task InvokeAsync(
        string model,
        string reference,
        InferenceService service,
        HttpContext context
    )
    {
        var type = context.Request.ContentType;
        var isCsv = type?.StartsWith(Csv, StringComparison.OrdinalIgnoreCase) == true;
        if (!isCsv && !RequestBodies.IsJson(type))
            throw RequestException.UnsupportedMediaType(type, $"application/json or {Csv}");

        using var body = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxInferenceBytes,
            nameof(GatewayOptions.MaxInferenceBytes),
            isCsv ? BodyContent.Opaque : BodyContent.Rows
        );
        await service.PredictAsync(
            model,
            reference,
            body.Memory,
            context.Options.MaxInstances,
            context,
            new InvocationFormat(isCsv, context.Options.MaxInstances)
        );
    }
}
