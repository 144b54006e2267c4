using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.OpenInference;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>HTTP endpoints for the protocol's repository, configuration and statistics extensions, with the protocol's snake_case names.</summary>
internal static class RepositoryEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var v2 = routes
            .MapGroup("/v2")
            .WithTags("Open Inference Protocol v2")
            .Needs(Permission.Predict | Permission.Read, ModelScope.Route);
        v2.MapPost("/repository/index", IndexAsync)
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject()
            .WithSummary(
                "List all versions with their states; {\"ready\":true} lists those that are ready"
            )
            .WithName("listRepository")
            .TakesBody(typeof(RepositoryIndexBody))
            .Produces<IReadOnlyList<RepositoryItem>>();
        v2.MapPost("/repository/models/{model}/load", LoadAsync)
            .Needs(Permission.Operate, ModelScope.Route)
            .Audited("model.load", "model", "model")
            .WithName("loadModel")
            .WithSummary(
                "Load a version (parameters.version, or else the served one) on every serving silo"
            )
            .TakesBody(typeof(JsonElement))
            .Produces<JsonElement>();
        v2.MapPost("/repository/models/{model}/unload", UnloadAsync)
            .Needs(Permission.Operate, ModelScope.Route)
            .Audited("model.unload", "model", "model")
            .WithSummary(
                "Unload the served version, or parameters.version, and reject its requests until it is loaded again"
            )
            .WithName("unloadModel")
            .TakesBody(typeof(JsonElement))
            .Produces<JsonElement>();
        v2.MapGet(
                "/models/{model}/config",
                (string model, ServingDescription description, HttpContext context) =>
                    ConfigurationAsync(model, "", description, context)
            )
            .WithName("getModelConfiguration")
            .WithSummary("Get the served version's configuration")
            .Produces<JsonElement>();
        v2.MapGet("/models/{model}/versions/{version}/config", ConfigurationAsync)
            .WithName("getModelVersionConfiguration")
            .WithSummary("Get a version's configuration")
            .Produces<JsonElement>();
        v2.MapGet("/models/stats", (ServingDescription description, HttpContext context) =>
                StatisticsAsync("", "", description, context)
            )
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject()
            .WithName("listStatistics")
            .WithSummary(
                "Get statistics for every version that received requests since the silos started"
            )
            .Produces<JsonElement>();
        v2.MapGet(
                "/models/{model}/stats",
                (string model, ServingDescription description, HttpContext context) =>
                    StatisticsAsync(model, "", description, context)
            )
            .OwnerOnly()
            .WithName("listModelStatistics")
            .WithSummary("Get statistics for a model's versions")
            .Produces<JsonElement>();
        v2.MapGet("/models/{model}/versions/{version}/stats", StatisticsAsync)
            .OwnerOnly()
            .WithName("getModelVersionStatistics")
            .WithSummary("Get statistics for a version")
            .Produces<JsonElement>();
    }

    private static async Task<IResult> IndexAsync(
        ModelRepository repository,
        IOptions<GatewayOptions> options,
        HttpContext context
    )
    {
        using var body = await ReadAsync(context, options.Value.MaxBodyBytes);
        var readyOnly = false;
        if (body?.RootElement.TryGetProperty("ready", out var ready) == true)
            readyOnly = ready.ValueKind switch
            {
                JsonValueKind.True => true,
                JsonValueKind.False or JsonValueKind.Null => false,
                _ => throw RequestException.Invalid("ready: expected true or false."),
            };
        var entries = await repository.IndexAsync(
            readyOnly,
            Caller.Of(context),
            context.RequestAborted
        );
        return Results.Json(
            entries.Select(entry => new RepositoryItem
            {
                Name = entry.Version.Name,
                Version = entry.Version.Version.ToString(CultureInfo.InvariantCulture),
                State = entry.State,
                Reason = entry.Reason,
            })
        );
    }

    private static async Task<IResult> LoadAsync(
        string model,
        ModelRepository repository,
        IOptions<GatewayOptions> options,
        HttpContext context
    )
    {
        var reference = await VersionAsync(context, options.Value.MaxBodyBytes);
        var version = await repository.LoadAsync(model, reference, context.RequestAborted);
        AuditTrail.AddDetail(context, $"{version}");
        return Results.Json(new { });
    }

    private static async Task<IResult> UnloadAsync(
        string model,
        ModelRepository repository,
        IOptions<GatewayOptions> options,
        HttpContext context
    )
    {
        var reference = await VersionAsync(context, options.Value.MaxBodyBytes);
        var version = await repository.UnloadAsync(model, reference, context.RequestAborted);
        AuditTrail.AddDetail(context, $"{version}");
        return Results.Json(new { });
    }

    private static async Task<IResult> ConfigurationAsync(
        string model,
        string version,
        ServingDescription description,
        HttpContext context
    )
    {
        var configuration = await description.ConfigurationAsync(
            model,
            version,
            context.RequestAborted
        );
        return Results.Json(
            new
            {
                name = configuration.Version.Name,
                platform = ModelConfiguration.Platform,
                backend = ModelConfiguration.Backend,
                version_policy = new
                {
                    specific = new { versions = new[] { configuration.Version.Version } },
                },
                max_batch_size = 0,
                input = configuration.Signature.Inputs.Select(Describe),
                output = configuration.Signature.Outputs.Select(Describe),
                sequence_batching = configuration.Sequences is { } sequences
                    ? new
                    {
                        max_sequence_idle_microseconds = sequences.IdleSeconds * 1_000_000L,
                        oldest = new { max_candidate_sequences = sequences.MaxSequences },
                        state = configuration.States.Select(pair => new
                        {
                            input_name = pair.State.Input,
                            output_name = pair.State.Output,
                            data_type = ModelConfiguration.TypeName(pair.Input.Datatype),
                            dims = pair.Input.Shape,
                        }),
                    }
                    : null,
                response_cache = new { enable = configuration.IsCached },
                // The protocol allows one scheduler per model, although this server also batches sequence requests.
                dynamic_batching = configuration is { Sequences: null, Batching: { } batching }
                    ? new
                    {
                        preferred_batch_size = new[] { batching.MaxBatchSize },
                        max_queue_delay_microseconds = batching.MaxQueueDelayMicroseconds,
                    }
                    : null,
                parameters = configuration.Parameters.ToDictionary(
                    parameter => parameter.Key,
                    parameter => new { string_value = parameter.Value }
                ),
            }
        );
    }

    private static object Describe(Contracts.Models.TensorSignature tensor) =>
        new
        {
            name = tensor.Name,
            data_type = ModelConfiguration.TypeName(tensor.Datatype),
            dims = ModelConfiguration.ShapeOf(tensor),
        };

    private static async Task<IResult> StatisticsAsync(
        string model,
        string version,
        ServingDescription description,
        HttpContext context
    )
    {
        var statistics = await description.StatisticsAsync(
            model,
            version,
            Caller.Of(context),
            context.RequestAborted
        );
        return Results.Json(new { model_stats = statistics.Select(Describe) });
    }

    private static JsonNode Describe(VersionStatistics of)
    {
        var json = JsonSerializer.SerializeToNode(DescribeCounts(of))!;
        if (of.Engines is not null)
            json["engines"] = JsonSerializer.SerializeToNode(
                of.Engines,
                Contracts.ContractsJson.Options
            );
        if (of.Placements is not null)
            json["placements"] = JsonSerializer.SerializeToNode(
                of.Placements,
                Contracts.ContractsJson.Options
            );
        return json;
    }

    private static object DescribeCounts(VersionStatistics of) =>
        new
        {
            name = of.Version.Name,
            version = of.Version.Version.ToString(CultureInfo.InvariantCulture),
            last_inference = of.LastInferenceMilliseconds,
            inference_count = of.InferenceCount,
            execution_count = of.ExecutionCount,
            inference_stats = new
            {
                success = Describe(of.Success),
                fail = Describe(of.Fail),
                queue = Describe(of.Queue),
                compute_input = Describe(of.ComputeInput),
                compute_infer = Describe(of.ComputeInfer),
                compute_output = Describe(of.ComputeOutput),
                cache_hit = Describe(of.CacheHit),
                cache_miss = Describe(of.CacheMiss),
            },
            batch_stats = of.Batches.Select(batch => new
            {
                batch_size = batch.BatchSize,
                compute_input = Describe(batch.ComputeInput),
                compute_infer = Describe(batch.ComputeInfer),
                compute_output = Describe(batch.ComputeOutput),
            }),
        };

    private static object Describe(DurationStatistics duration) =>
        new { count = duration.Count, ns = duration.Nanoseconds };

    // Only the version may be specified. Requests cannot make the server read a path, or supply model files.
    private static async Task<string> VersionAsync(HttpContext context, long limit)
    {
        using var body = await ReadAsync(context, limit);
        if (
            body is null
            || !body.RootElement.TryGetProperty("parameters", out var parameters)
            || parameters.ValueKind == JsonValueKind.Null
        )
            return "";
        if (parameters.ValueKind != JsonValueKind.Object)
            throw RequestException.Invalid("parameters: expected an object.");
        foreach (var parameter in parameters.EnumerateObject())
            ModelRepository.RequireKnown(
                parameter.Name,
                parameter.Value.ValueKind == JsonValueKind.False
            );
        return parameters.TryGetProperty("version", out var version)
            ? version.ValueKind == JsonValueKind.String
                ? version.GetString()!
                : throw RequestException.Invalid("parameters.version: expected a string.")
            : "";
    }

    private static async Task<JsonDocument?> ReadAsync(HttpContext context, long limit)
    {
        using var body = await RequestBodies.ReadAsync(
            context,
            limit,
            nameof(GatewayOptions.MaxBodyBytes)
        );
        if (body.Memory.Length == 0)
            return null;
        // Copy, because the document outlives the pooled body.
        var document = JsonDocument.Parse(body.Memory.ToArray());
        if (document.RootElement.ValueKind == JsonValueKind.Object)
            return document;
        document.Dispose();
        throw new InvalidInputException("Expected the body to be a JSON object.");
    }
}
