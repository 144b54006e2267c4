using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Explanations;

/// <summary>SHAP values against a background that the caller chooses.</summary>
internal static class ShapEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .WithTags("Predictions")
            .Needs(OperationAccess.Predict);
        models
            .MapPost("/{model}/shap", (string model, HttpContext context) =>
                ExplainAsync(model, "", context)
            )
            .WithName("computeModelShapValues")
            .WithSummary("Compute SHAP values of rows against a background set")
            .TakesBody(typeof(ShapBody))
            .Produces<ShapResponse>();
        models
            .MapPost("/{model}/versions/{reference}/shap", ExplainAsync)
            .WithName("computeModelVersionShapValues")
            .WithSummary(
                "Compute SHAP values of rows against a background set, for a specific version"
            )
            .TakesBody(typeof(ShapBody))
            .Produces<ShapResponse>();
    }

    private static async Task<ShapResponse> ExplainAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var services = context.RequestServices;
        var body = await RequestBodies.ReadJsonAsync<ShapBody>(
            context,
            context.Options.MaxInferenceBytes,
            content: BodyContent.Rows
        );
        var route = await services
            .GetRequiredService<InferenceService>()
            .RouteAsync(model, reference, context);
        var signature = await services
            .GetRequiredService<ModelSignatures>()
            .GetAsync(route.Version, context.RequestAborted);

        var (rows, count) = ReadRows(body, signature, context.Options.MaxInstances);
        await services
            .GetRequiredService<RequestLimits>()
            .ChargeAsync(context, route, new InferenceRequest { Inputs = rows }, bytes: -1);
        return await services
            .GetRequiredService<ShapExplainer>()
            .ExplainAsync(
                route.Version,
                signature,
                rows,
                count,
                body.Options ?? new ShapOptions(),
                context.RequestAborted
            );
    }

    /// <summary>Returns the instances followed by the background, and the number of instances.</summary>
    private static (IReadOnlyList<InferenceTensor> Rows, int Count) ReadRows(
        ShapBody body,
        ModelSignature signature,
        int maxRows
    )
    {
        var memory = new TensorMemory();
        try
        {
            var instances = Read(InstanceReader.Instances, body.Instances);
            var background = Read("background", body.Background);
            return (FeatureTable.Concat(instances, background), body.Instances.GetArrayLength());
        }
        finally
        {
            memory.Release();
        }

        IReadOnlyList<InferenceTensor> Read(string key, JsonElement rows)
        {
            if (rows.ValueKind is not JsonValueKind.Array)
                throw new InvalidInputException($"{key}: expected an array of rows.");

            byte[] json = [.. "{\"instances\":"u8, .. JsonMarshal.GetRawUtf8Value(rows), .. "}"u8];
            return InstanceReader
                .Read(json, signature, maxRows, memory, new InstanceNames(key))
                .Inputs;
        }
    }
}
