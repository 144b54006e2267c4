using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Grpc.Protocol;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>Handles a gRPC inference message: parse, route, run, serialize.</summary>
internal sealed class GrpcInference(
    InferenceService service,
    AccessPolicy policy,
    RequestLimits limits,
    TimeProvider time
)
{
    /// <summary>Charges a message of a stream to its caller as a request.</summary>
    public ValueTask ChargeMessageAsync(ServerCallContext call) =>
        limits.ChargeMessageAsync(call.GetHttpContext());

    /// <summary>Runs a request. The caller releases the response after sending the message.</summary>
    public async ValueTask<(ModelInferResponse Message, InferenceResponse Response)> InferAsync(
        ModelInferRequest message,
        ServerCallContext call
    )
    {
        var context = call.GetHttpContext();
        Caller.RequireRuleFor(context, policy, message.ModelName);
        var memory = new TensorMemory();
        ParsedInferenceRequest parsed;
        InferenceResponse response;
        try
        {
            parsed = ModelInferReader.Read(message, memory);
            response = await service.InferAsync(
                message.ModelName,
                message.ModelVersion,
                parsed.Request with
                {
                    Parameters = Within(call, parsed.Request.Parameters),
                },
                parsed.Outputs,
                context,
                call.CancellationToken
            );
        }
        catch (Exception error) when (InferenceService.IsRejection(error))
        {
            memory.Release();
            throw;
        }
        // Release only on success. A batch may still read an abandoned request's memory, so that is left to the GC.
        memory.Release();
        return (ModelInferWriter.Write(response, message, parsed.IsOutputBinary), response);
    }

    // A request that cannot finish before its deadline is rejected rather than run.
    private InferenceParameters Within(ServerCallContext call, InferenceParameters parameters)
    {
        if (call.Deadline == DateTime.MaxValue)
            return parameters;
        var left = Math.Max(
            1,
            (long)(call.Deadline - time.GetUtcNow().UtcDateTime).TotalMicroseconds
        );
        return parameters.TimeoutMicroseconds > 0 && parameters.TimeoutMicroseconds <= left
            ? parameters
            : parameters with
            {
                TimeoutMicroseconds = Math.Min(left, RequestParameters.MaxTimeoutMicroseconds),
            };
    }
}
