using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.OpenInference;
using OrleansMl.Gateway.Serving.Repository;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving;

/// <summary>The Open Inference Protocol v2 over HTTP and JSON.</summary>
internal static class InferenceEndpoints
{
    /// <summary>The supported protocol extensions.</summary>
    public static IReadOnlyList<string> Extensions { get; } =
    [
        "classification",
        "binary_tensor_data",
        "model_repository",
        "model_configuration",
        "statistics",
        "parameters",
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var v2 = routes
            .MapGroup("/v2")
            .WithTags("Open Inference Protocol v2")
            .Needs(Permission.Predict | Permission.Read, ModelScope.Route);
        v2.MapGet("/", (IOptions<GatewayOptions> options) => new ServerMetadata
                {
                    Name = options.Value.ServerName,
                    Version = ClusterStatusReader.Version,
                    Extensions = Extensions,
                })
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject()
            .WithName("getServerMetadata")
            .WithSummary("Get the server's metadata");
        v2.MapGet("/health/live", () => Results.Json(new { live = true }))
            .IsOpen()
            .WithName("getServerLive")
            .WithSummary("Check whether the process is live")
            .Produces<IReadOnlyDictionary<string, bool>>();
        v2.MapGet("/health/ready", Ready)
            .IsOpen()
            .WithName("getServerReady")
            .WithSummary("Check whether the silo is an active cluster member")
            .Produces<IReadOnlyDictionary<string, bool>>();
        v2.MapGet(
                "/models/{model}",
                (string model, InferenceService service, HttpContext context) =>
                    DescribeAsync(model, "", service, context)
            )
            .WithName("getModelMetadata")
            .WithSummary("Get the inputs and outputs of the model's served version");
        v2.MapGet("/models/{model}/versions/{version}", DescribeAsync)
            .WithName("getModelVersionMetadata")
            .WithSummary("Get the inputs and outputs of a version, by number, alias or 'latest'");
        v2.MapGet(
                "/models/{model}/ready",
                (string model, InferenceService service, HttpContext context) =>
                    ModelReadyAsync(model, "", service, context)
            )
            .WithName("getModelReady")
            .WithSummary(
                "Check whether the model's served version is loaded; the request triggers loading"
            );
        v2.MapGet("/models/{model}/versions/{version}/ready", ModelReadyAsync)
            .WithName("getModelVersionReady")
            .WithSummary("Check whether a version is loaded; the request triggers loading");
        MapInference(v2);
    }

    private static void MapInference(IEndpointRouteBuilder v2)
    {
        // As parameters, services would cost each request a scope of its own.
        var services = v2.ServiceProvider;
        var service = new Lazy<InferenceService>(
            services.GetRequiredService<InferenceService>,
            LazyThreadSafetyMode.PublicationOnly
        );
        var options = services.GetRequiredService<IOptions<GatewayOptions>>();

        var infer = v2.MapPost("/models/{model}/infer", (string model, HttpContext context) =>
                InferAsync(model, "", service.Value, options, context)
            )
            .WithName("inferModel")
            .WithSummary("Run the champion version, or the newest version if there is no champion");
        var inferVersion = v2.MapPost(
                "/models/{model}/versions/{version}/infer",
                (string model, string version, HttpContext context) =>
                    InferAsync(model, version, service.Value, options, context)
            )
            .WithName("inferModelVersion")
            .WithSummary("Run a version, by number, alias or 'latest'");
        foreach (var route in new[] { infer, inferVersion })
            route
                .WithMetadata(QuickEndpoint.Metadata, ServedCall.Metadata)
                .Needs(OperationAccess.Predict)
                .TakesBody(typeof(InferBody))
                .TakesBody(typeof(Stream), InferenceResponder.OctetStream)
                .TakesBody(typeof(Stream), MediaBody.ImageType)
                .TakesBody(typeof(string), MediaBody.TextType)
                .TakesHeader(
                    InferenceResponder.HeaderLength,
                    "Length in bytes of the JSON that precedes the binary tensors in the body. Use 0 if the body has no JSON and holds just the raw bytes of a single input.",
                    JsonSchemaType.Integer
                )
                .Produces<InferResponse>(
                    StatusCodes.Status200OK,
                    "application/json",
                    InferenceResponder.OctetStream
                );
    }

    private static IResult Ready(ServerHealth health)
    {
        health.RequireReady();
        return Results.Json(new { ready = true });
    }

    private static async Task<ModelMetadata> DescribeAsync(
        string model,
        string version,
        InferenceService service,
        HttpContext context
    )
    {
        var (id, signature, route) = await service.DescribeAsync(model, version, context);
        var isDetailed = context.Request.Headers["Prefer"] == "signature";
        return new ModelMetadata
        {
            Name = id.Name,
            Versions = [id.Version.ToString(CultureInfo.InvariantCulture)],
            Platform = ModelConfiguration.Platform,
            Inputs = [.. signature.Inputs.Select(Describe)],
            Outputs = [.. signature.Outputs.Select(Describe)],
            Signature = isDetailed ? signature : null,
            RowClasses = isDetailed ? route.Snapshot.Model.RowClasses : null,
            Split = isDetailed ? route.Split : null,
        };
    }

    private static TensorMetadata Describe(TensorSignature tensor) =>
        new()
        {
            Name = tensor.Name,
            Datatype = tensor.Datatype,
            Shape = ModelConfiguration.ShapeOf(tensor),
            Parameters =
                tensor.Kind is ColumnKind.ImageFile
                    ? new Dictionary<string, string> { ["content_type"] = MediaBody.ImageType }
                    : null,
        };

    private static async Task<ModelReadiness> ModelReadyAsync(
        string model,
        string version,
        InferenceService service,
        HttpContext context
    )
    {
        var id = await service.LoadAsync(model, version, context);
        return new ModelReadiness { Name = id.Name, Ready = true };
    }

    private static Task InferAsync(
        string model,
        string version,
        InferenceService service,
        IOptions<GatewayOptions> options,
        HttpContext context
    )
    {
        var head = JsonLength(context.Request);
        if (
            head is null
            && !IsOctetStream(context.Request.ContentType)
            && !MediaBody.IsAnnounced(context.Request.ContentType)
        )
            RequestBodies.RequireJson(context.Request);
        return service.InferAsync(model, version, head, options.Value.MaxInferenceBytes, context);
    }

    // Returns null if the header is absent, meaning that the whole body is JSON.
    private static int? JsonLength(HttpRequest request)
    {
        var header = request.Headers[InferenceResponder.HeaderLength];
        if (header.Count == 0)
            return null;
        return int.TryParse(
            header.ToString(),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out var length
        )
            ? length
            : throw RequestException.Invalid(
                $"{InferenceResponder.HeaderLength}: expected a number of bytes, got '{header}'. This header gives the size of the JSON that begins the request body."
            );
    }

    private static bool IsOctetStream(string? contentType) =>
        contentType?.StartsWith(InferenceResponder.OctetStream, StringComparison.OrdinalIgnoreCase)
        == true;
}
