using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Repository;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Embeddings;

/// <summary>Serves encoders to callers that were written for OpenAI's embeddings API.</summary>
internal static class EmbeddingEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapPost(OpenAiDialect.EmbeddingsPath, EmbedAsync)
            .WithTags("Predictions")
            .Needs(Permission.Predict, ModelScope.Checked)
            .ChecksProject()
            .WithMetadata(ServedCall.Metadata)
            .WithName("createEmbeddings")
            .WithSummary(
                "Get an encoder's embeddings, in the request, response and error formats of OpenAI's API"
            )
            .TakesBody(typeof(EmbeddingRequest))
            .Produces<EmbeddingList>();
        routes
            .MapGet(OpenAiDialect.ModelsPath, ListAsync)
            .WithTags("Predictions")
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject()
            .WithName("listEncoders")
            .WithSummary("List the encoders, in the format of OpenAI's API")
            .Produces<EncoderList>();
    }

    private static async Task<IResult> ListAsync(
        [FromServices] ModelRepository repository,
        [FromServices] ModelRoutes routes,
        [FromServices] ModelSignatures signatures,
        HttpContext context
    )
    {
        var cancellationToken = context.RequestAborted;
        var versions = await repository.VersionsAsync(Caller.Of(context), cancellationToken);
        List<EncoderItem> encoders = [];
        foreach (var name in versions.Select(id => id.Name).Distinct(StringComparer.Ordinal))
        {
            try
            {
                var model = (await routes.GetAsync(name, cancellationToken)).Model;
                var served = VersionReferences.Resolve(model, "");
                if (
                    Encoders.InputOf(await signatures.GetAsync(served, cancellationToken))
                    is not null
                )
                    encoders.Add(
                        new() { Id = name, Created = model.CreatedAt.ToUnixTimeSeconds() }
                    );
            }
            catch (NotFoundException)
            {
                // The model was deleted meanwhile, or has no version that its name selects.
            }
        }
        return Results.Json(new EncoderList { Data = encoders }, ContractsJson.Options);
    }

    private static async Task EmbedAsync(
        InferenceService service,
        [FromServices] ModelSignatures signatures,
        HttpContext context
    )
    {
        var (request, bytes) = await ReadAsync(context);
        var (model, reference) = request.Model.Split('@', 2) is [var name, { Length: > 0 } version]
            ? (name, version)
            : (request.Model, "");
        Caller.RequireRuleFor(context, Caller.Policy(context), model);

        var isBase64 = request.WantsBase64();
        var inputs = request.ReadInputs(context.Options.MaxInstances);
        var route = await service.RouteAsync(model, reference, context);
        var signature = await signatures.GetAsync(route.Version, context.RequestAborted);
        var input = Encoders.InputOf(signature)
            ?? throw new InvalidInputException(
                $"Model {route.Version} is not an encoder. An encoder is imported with its preprocessing, and has one input and the output '{Encoders.Output}'."
            );

        var width = Encoders.WidthOf(signature);
        if (request.Dimensions < 1 || request.Dimensions > width)
            throw RequestException.Invalid(
                $"dimensions: expected 1 to {width} for {route.Version}, got {request.Dimensions}."
            );

        var tensor = new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = [inputs.Count, 1],
            Data = TensorValues.OfTexts(inputs),
        };
        var response = await service.RunAsync(route, new() { Inputs = [tensor] }, bytes, context);
        var list = ToList(response, request.Dimensions ?? width, isBase64);
        response.Release();

        var json = JsonSerializer.SerializeToUtf8Bytes(list, ContractsJson.Options);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = json.Length;
        await context.Response.BodyWriter.WriteAsync(json, context.RequestAborted);
    }

    private static async Task<(EmbeddingRequest Request, int Bytes)> ReadAsync(HttpContext context)
    {
        RequestBodies.RequireJson(context.Request);
        using var body = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxInferenceBytes,
            nameof(GatewayOptions.MaxInferenceBytes)
        );
        return DocumentJson.Read<EmbeddingRequest>(body.Span) is { Model: not null } request
            ? (request, body.Memory.Length)
            : throw RequestException.Invalid(
                "Expected a JSON object with the keys 'model' and 'input'."
            );
    }

    private static EmbeddingList ToList(InferenceResponse response, int dimensions, bool isBase64)
    {
        var output = response.Outputs.First(tensor => tensor.Name == Encoders.Output);
        var values = MemoryMarshal.Cast<byte, float>(output.Data.Span);
        var width = (int)output.Shape[1];

        var items = new EmbeddingItem[output.Shape[0]];
        for (var row = 0; row < items.Length; row++)
        {
            var vector = values.Slice(row * width, dimensions).ToArray();

            // OpenAI's embeddings have unit length, so its callers use dot products as cosine similarities.
            if (TensorPrimitives.Norm(vector) is > 0 and var norm)
                TensorPrimitives.Divide(vector, norm, vector);

            items[row] = new()
            {
                Index = row,
                Embedding = isBase64 ? MemoryMarshal.AsBytes(vector.AsSpan()).ToArray() : vector,
            };
        }

        var tokens = response.Outputs.FirstOrDefault(tensor =>
            tensor is { Name: Encoders.TokenCount, Datatype: "INT64" }
        )
            is { } counts
            ? TensorPrimitives.Sum(MemoryMarshal.Cast<byte, long>(counts.Data.Span))
            : 0;
        return new EmbeddingList
        {
            Data = items,
            Model = $"{response.Model}@{response.Version}",
            Usage = new Dictionary<string, long>
            {
                ["prompt_tokens"] = tokens,
                ["total_tokens"] = tokens,
            },
        };
    }
}
