using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Grpc.Protocol;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>Registers and maps the gRPC side of the gateway.</summary>
internal static class GrpcEndpoints
{
    private const string ProtoFile = "open_inference.proto";

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<GrpcErrors>();
        services.AddSingleton<GrpcInference>();
        services.AddGrpc();
        services.AddGrpcReflection();
        services
            .AddOptions<GrpcServiceOptions>()
            .Configure<IOptions<GatewayOptions>>(
                (grpc, gateway) =>
                {
                    grpc.Interceptors.Add<GrpcErrorInterceptor>();
                    grpc.MaxReceiveMessageSize = (int)gateway.Value.MaxInferenceBytes;
                    // The error middleware handles unknown methods and reports what is unsupported.
                    grpc.IgnoreUnknownServices = true;
                }
            );
    }

    public static bool IsGrpc(HttpRequest request) =>
        request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        == true;

    /// <summary>Maps the inference, health and reflection services.</summary>
    public static void MapServices(IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<InferenceGrpcService>().Add(Declare);
        routes
            .MapGrpcService<GrpcHealthService>()
            .IsOpen()
            .Add(GrpcErrors.ReportUnreadableMessages);
        routes
            .MapGrpcReflectionService()
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject();
    }

    /// <summary>Maps the download of the protocol definition.</summary>
    public static void MapProto(IEndpointRouteBuilder routes)
    {
        routes
            .MapGet($"/proto/{ProtoFile}", Proto)
            .WithTags("Open Inference Protocol v2")
            .IsOpen()
            .WithSummary("Download the protocol definition for gRPC clients")
            .WithName("getInferenceProto")
            .Produces<string>(StatusCodes.Status200OK, "text/plain");
    }

    private static void Declare(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<GrpcMethodMetadata>().FirstOrDefault() is not { } grpc)
            return;
        // A method names its model in the message, unless its own metadata says otherwise.
        endpoint.Metadata.Add(new RouteResource(AccessTarget.Checked));
        foreach (var declared in Of(grpc.Method.Name))
            endpoint.Metadata.Add(declared);
        GrpcErrors.ReportUnreadableMessages(endpoint);
        // Messages are limited individually. The server's body limit would cut off long streams and large messages.
        endpoint.Metadata.Add(new UnlimitedBody());
    }

    private static object[] Of(string method)
    {
        const Permission see = Permission.Predict | Permission.Read;
        return method switch
        {
            nameof(InferenceGrpcService.ServerLive) or nameof(InferenceGrpcService.ServerReady) =>
            [
                new AccessRequirement(Permission.None, ModelScope.None),
            ],
            nameof(InferenceGrpcService.ServerMetadata)
            or nameof(InferenceGrpcService.RepositoryIndex) =>
            [
                new AccessRequirement(see, ModelScope.None),
                new RouteResource(AccessTarget.Filtered),
            ],
            nameof(InferenceGrpcService.ModelStatistics) =>
            [
                new AccessRequirement(see, ModelScope.Checked),
                OwnerOnlyRoute.Metadata,
            ],
            nameof(InferenceGrpcService.ModelInfer) =>
            [
                new AccessRequirement(Permission.Predict, ModelScope.Checked),
                ServedCall.Metadata,
            ],
            nameof(InferenceGrpcService.ModelStreamInfer) =>
            [
                new AccessRequirement(Permission.Predict, ModelScope.Checked),
            ],
            nameof(InferenceGrpcService.RepositoryModelLoad) =>
            [
                new AccessRequirement(Permission.Operate, ModelScope.Checked),
                new AuditedAction("model.load", "model", null),
            ],
            nameof(InferenceGrpcService.RepositoryModelUnload) =>
            [
                new AccessRequirement(Permission.Operate, ModelScope.Checked),
                new AuditedAction("model.unload", "model", null),
            ],
            nameof(InferenceGrpcService.ModelReady)
            or nameof(InferenceGrpcService.ModelMetadata)
            or nameof(InferenceGrpcService.ModelConfig) =>
            [
                new AccessRequirement(see, ModelScope.Checked),
            ],
            _ => [],
        };
    }

    private static IResult Proto() =>
        Results.Stream(
            typeof(GrpcEndpoints).Assembly.GetManifestResourceStream(ProtoFile)!,
            "text/plain; charset=utf-8"
        );

    private sealed class UnlimitedBody : IRequestSizeLimitMetadata
    {
        public long? MaxRequestBodySize => null;
    }
}
