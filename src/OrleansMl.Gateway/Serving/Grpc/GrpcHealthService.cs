using Grpc.Core;
using Grpc.Health.V1;
using Orleans.Runtime;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>gRPC's own health protocol, for probes and load balancers: serving while the silo is an active member of its cluster.</summary>
[BindServiceMethod(typeof(GrpcHealthService), nameof(Bind))]
internal sealed class GrpcHealthService(ServerHealth health) : Health.HealthBase
{
    private const string Inference = "inference.GRPCInferenceService";

    public static void Bind(ServiceBinderBase binder, Health.HealthBase service) =>
        Health.BindService(new ListLimitBinder(binder), service);

    public override Task<HealthCheckResponse> Check(
        HealthCheckRequest request,
        ServerCallContext context
    )
    {
        if (request.Service is not ("" or Inference))
            throw new RpcException(
                new Status(StatusCode.NotFound, $"Service '{request.Service}' was not found.")
            );
        return Task.FromResult(CreateResponse(health.Status == SiloStatus.Active));
    }

    public override async Task Watch(
        HealthCheckRequest request,
        IServerStreamWriter<HealthCheckResponse> responseStream,
        ServerCallContext context
    )
    {
        if (request.Service is not ("" or Inference))
        {
            await responseStream.WriteAsync(
                new HealthCheckResponse
                {
                    Status = HealthCheckResponse.Types.ServingStatus.ServiceUnknown,
                },
                context.CancellationToken
            );
            return;
        }
        bool? reported = null;
        await foreach (var status in health.WatchAsync(context.CancellationToken))
        {
            var serving = status == SiloStatus.Active;
            if (reported == serving)
                continue;
            reported = serving;
            await responseStream.WriteAsync(CreateResponse(serving), context.CancellationToken);
        }
    }

    private static HealthCheckResponse CreateResponse(bool serving) =>
        new()
        {
            Status = serving
                ? HealthCheckResponse.Types.ServingStatus.Serving
                : HealthCheckResponse.Types.ServingStatus.NotServing,
        };
}
