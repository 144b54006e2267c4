using System.Globalization;
using Google.Protobuf.Collections;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Grpc.Protocol;
using OrleansMl.Gateway.Serving.Repository;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>The Open Inference Protocol over gRPC.</summary>
[BindServiceMethod(typeof(InferenceGrpcService), nameof(Bind))]
internal sealed class InferenceGrpcService(
    GrpcInference inference,
    InferenceService service,
    ServingDescription description,
    ModelRepository repository,
    ServerHealth health,
    GrpcErrors errors,
    Authenticator authenticator,
    IOptions<GatewayOptions> options
) : GRPCInferenceService.GRPCInferenceServiceBase
{
    public static void Bind(
        ServiceBinderBase binder,
        GRPCInferenceService.GRPCInferenceServiceBase service
    ) => GRPCInferenceService.BindService(new ListLimitBinder(binder), service);

    public override Task<ServerLiveResponse> ServerLive(
        ServerLiveRequest request,
        ServerCallContext context
    ) => Task.FromResult(new ServerLiveResponse { Live = true });

    public override Task<ServerReadyResponse> ServerReady(
        ServerReadyRequest request,
        ServerCallContext context
    ) => Task.FromResult(new ServerReadyResponse { Ready = health.Status == SiloStatus.Active });

    public override Task<ServerMetadataResponse> ServerMetadata(
        ServerMetadataRequest request,
        ServerCallContext context
    )
    {
        var response = new ServerMetadataResponse
        {
            Name = options.Value.ServerName,
            Version = ClusterStatusReader.Version,
        };
        response.Extensions.AddRange(InferenceEndpoints.Extensions);
        return Task.FromResult(response);
    }

    public override async Task<ModelReadyResponse> ModelReady(
        ModelReadyRequest request,
        ServerCallContext context
    )
    {
        var http = Permit(context, request.Name);
        try
        {
            await service.LoadAsync(request.Name, request.Version, http);
            return new ModelReadyResponse { Ready = true };
        }
        // Clients poll until a model is ready and stop on errors, so return false for an unregistered model too.
        catch (Exception error) when (error is UnavailableException or NotFoundException)
        {
            return new ModelReadyResponse { Ready = false };
        }
    }

    public override async Task<ModelMetadataResponse> ModelMetadata(
        ModelMetadataRequest request,
        ServerCallContext context
    )
    {
        var http = Permit(context, request.Name);
        var (version, signature, _) = await service.DescribeAsync(
            request.Name,
            request.Version,
            http
        );
        var response = new ModelMetadataResponse
        {
            Name = version.Name,
            Platform = ModelConfiguration.Platform,
            Versions = { version.Version.ToString(CultureInfo.InvariantCulture) },
        };
        response.Inputs.AddRange(signature.Inputs.Select(Describe));
        response.Outputs.AddRange(signature.Outputs.Select(Describe));
        return response;
    }

    public override async Task<ModelConfigResponse> ModelConfig(
        ModelConfigRequest request,
        ServerCallContext context
    )
    {
        Permit(context, request.Name);
        return new ModelConfigResponse
        {
            Config = ProtocolMessages.Of(
                await description.ConfigurationAsync(
                    request.Name,
                    request.Version,
                    context.CancellationToken
                )
            ),
        };
    }

    public override async Task<ModelStatisticsResponse> ModelStatistics(
        ModelStatisticsRequest request,
        ServerCallContext context
    )
    {
        if (request.Name.Length > 0)
            Permit(context, request.Name);
        var statistics = await description.StatisticsAsync(
            request.Name,
            request.Version,
            Caller.Of(context.GetHttpContext()),
            context.CancellationToken
        );
        var response = new ModelStatisticsResponse();
        response.ModelStats.AddRange(statistics.Select(ProtocolMessages.Of));
        return response;
    }

    public override async Task<ModelInferResponse> ModelInfer(
        ModelInferRequest request,
        ServerCallContext context
    )
    {
        var (message, response) = await inference.InferAsync(request, context);
        // The message is sent after this returns; its raw contents are the response's memory.
        context
            .GetHttpContext()
            .Response.OnCompleted(
                static answered =>
                {
                    ((InferenceResponse)answered).Release();
                    return Task.CompletedTask;
                },
                response
            );
        return message;
    }

    public override Task ModelStreamInfer(
        IAsyncStreamReader<ModelInferRequest> requestStream,
        IServerStreamWriter<ModelStreamInferResponse> responseStream,
        ServerCallContext context
    ) =>
        new InferenceStream(
            inference,
            errors,
            authenticator,
            options.Value.MaxStreamInFlight,
            context
        ).RunAsync(requestStream, responseStream);

    public override async Task<RepositoryIndexResponse> RepositoryIndex(
        RepositoryIndexRequest request,
        ServerCallContext context
    )
    {
        RequireOneRepository(request.RepositoryName);
        var response = new RepositoryIndexResponse();
        foreach (
            var entry in await repository.IndexAsync(
                request.Ready,
                Caller.Of(context.GetHttpContext()),
                context.CancellationToken
            )
        )
            response.Models.Add(
                new RepositoryIndexResponse.Types.ModelIndex
                {
                    Name = entry.Version.Name,
                    Version = entry.Version.Version.ToString(CultureInfo.InvariantCulture),
                    State = entry.State,
                    Reason = entry.Reason,
                }
            );
        return response;
    }

    public override async Task<RepositoryModelLoadResponse> RepositoryModelLoad(
        RepositoryModelLoadRequest request,
        ServerCallContext context
    )
    {
        RequireOneRepository(request.RepositoryName);
        var http = Permit(context, request.ModelName);
        AuditTrail.AddDetail(http, "load", $"model/{request.ModelName}");
        var version = await repository.LoadAsync(
            request.ModelName,
            VersionOf(request.Parameters),
            context.CancellationToken
        );
        AuditTrail.AddDetail(http, $"{version}");
        return new RepositoryModelLoadResponse();
    }

    public override async Task<RepositoryModelUnloadResponse> RepositoryModelUnload(
        RepositoryModelUnloadRequest request,
        ServerCallContext context
    )
    {
        RequireOneRepository(request.RepositoryName);
        var http = Permit(context, request.ModelName);
        AuditTrail.AddDetail(http, "unload", $"model/{request.ModelName}");
        var version = await repository.UnloadAsync(
            request.ModelName,
            VersionOf(request.Parameters),
            context.CancellationToken
        );
        AuditTrail.AddDetail(http, $"{version}");
        return new RepositoryModelUnloadResponse();
    }

    private static HttpContext Permit(ServerCallContext context, string model)
    {
        var http = context.GetHttpContext();
        Caller.RequireRuleFor(http, Caller.Policy(http), model);
        return http;
    }

    private static string VersionOf(MapField<string, ModelRepositoryParameter> parameters)
    {
        foreach (var (name, value) in parameters)
            ModelRepository.RequireKnown(
                name,
                value
                    is {
                        ParameterChoiceCase: ModelRepositoryParameter
                            .ParameterChoiceOneofCase
                            .BoolParam,
                        BoolParam: false
                    }
            );
        if (!parameters.TryGetValue("version", out var version))
            return "";
        return version.HasStringParam
            ? version.StringParam
            : throw new InvalidInputException(
                $"parameters.version: expected string_param, got {version.ParameterChoiceCase}."
            );
    }

    private static void RequireOneRepository(string name)
    {
        if (name.Length > 0)
            throw new NotFoundException(
                $"Repository '{name}' was not found. This server has a single, unnamed repository."
            );
    }

    private static ModelMetadataResponse.Types.TensorMetadata Describe(TensorSignature tensor)
    {
        var response = new ModelMetadataResponse.Types.TensorMetadata
        {
            Name = tensor.Name,
            Datatype = tensor.Datatype,
        };
        response.Shape.AddRange(ModelConfiguration.ShapeOf(tensor));
        return response;
    }
}
