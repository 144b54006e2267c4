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
using OrleansMl.Core.Serving.Prediction;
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
        var signatures = services.GetRequiredService<ModelSignatures>();
        var signature = await signatures.GetAsync(route.Version, context.RequestAborted);
        var protection = await signatures.FindProtectionAsync(
            route.Version,
            context.RequestAborted
        );

        var (rows, count) = await ReadRowsAsync(body, route.Version, context);
        await services
            .GetRequiredService<RequestLimits>()
            .ChargeAsync(context, route, new InferenceRequest { Inputs = rows }, bytes: -1);
        return await services
            .GetRequiredService<ShapExplainer>()
            .ExplainAsync(
                route.Version,
                signature,
                protection?.Apply(rows) ?? rows,
                count,
                body.Options ?? new ShapOptions(),
                context.RequestAborted
            );
    }

    /// <summary>Returns the instances followed by the background, both with their features, and the number of instances.</summary>
    private static async Task<(IReadOnlyList<InferenceTensor> Rows, int Count)> ReadRowsAsync(
        ShapBody body,
        ModelVersionId version,
        HttpContext context
    )
    {
        var services = context.RequestServices;
        var signatures = services.GetRequiredService<ModelSignatures>();
        var signature = await signatures.OfCallersAsync(version, context.RequestAborted);
        var protection = await signatures.FindProtectionAsync(version, context.RequestAborted);
        var memory = new TensorMemory();
        try
        {
            var instances = await ReadAsync(InstanceReader.Instances, body.Instances);
            var background = await ReadAsync("background", body.Background);
            return (FeatureTable.Concat(instances, background), body.Instances.GetArrayLength());
        }
        finally
        {
            memory.Release();
        }

        async Task<IReadOnlyList<InferenceTensor>> ReadAsync(string key, JsonElement rows)
        {
            if (rows.ValueKind is not JsonValueKind.Array)
                throw new InvalidInputException($"{key}: expected an array of rows.");

            byte[] json = [.. "{\"instances\":"u8, .. JsonMarshal.GetRawUtf8Value(rows), .. "}"u8];
            var inputs = InstanceReader
                .Read(json, signature, context.Options.MaxInstances, memory, new InstanceNames(key))
                .Inputs;
            inputs = protection?.Apply(inputs) ?? inputs;
            if (signature.Inputs.All(input => input.Feature is null))
                return inputs;

            var joined = await services
                .GetRequiredService<IInputFeatures>()
                .CompleteAsync(
                    version,
                    new InferenceRequest { Inputs = inputs },
                    isJoined: false,
                    context.RequestAborted
                );
            return joined.Request.Inputs;
        }
    }
}
