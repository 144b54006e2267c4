using System.Net;
using Orleans;
using Orleans.Runtime;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>Sends requests as grain calls, from a silo or an Orleans client. Orleans chooses the silo.</summary>
internal sealed class GrainInferenceTransport(IGrainFactory grains) : IInferenceTransport
{
    /// <summary>A placeholder endpoint that represents the cluster.</summary>
    public static readonly Uri Cluster = new("orleans://cluster/");

    public string Name => "grain";

    public async Task<InferenceResponse> InferAsync(
        Uri endpoint,
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        var request = call.Request!;
        request = request with
        {
            Parameters = request.Parameters with { TimeoutMicroseconds = call.AttemptMicroseconds },
        };
        try
        {
            return await Grain(call)
                .InferAsync(
                    call.Options.Reference ?? "",
                    call.Options.Key,
                    request,
                    cancellationToken
                );
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw Describe(e);
        }
    }

    public async Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await Grain(call).DescribeAsync(call.Options.Reference ?? "", cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw Describe(e);
        }
    }

    public void Dispose() { }

    private IModelInferenceGrain Grain(InferenceCall call) =>
        grains.GetGrain<IModelInferenceGrain>(call.Model);

    // Maps exceptions as the gateway does for HTTP.
    private static OrleansMlException Describe(Exception exception)
    {
        // No cluster token could be obtained.
        if (exception is OrleansMlException known)
            return known;
        var (status, code) = exception switch
        {
            InvalidInputException => (HttpStatusCode.BadRequest, OrleansMlErrorCodes.InvalidInput),
            NotFoundException => (HttpStatusCode.NotFound, OrleansMlErrorCodes.NotFound),
            ConflictException or StaleAttemptException => (
                HttpStatusCode.Conflict,
                OrleansMlErrorCodes.Conflict
            ),
            OverloadedException => (HttpStatusCode.TooManyRequests, OrleansMlErrorCodes.Overloaded),
            AccessRefusedException => (HttpStatusCode.Forbidden, "forbidden"),
            TimeoutException => (HttpStatusCode.ServiceUnavailable, OrleansMlErrorCodes.Timeout),
            UnavailableException or OrleansException => (
                HttpStatusCode.ServiceUnavailable,
                OrleansMlErrorCodes.Unavailable
            ),
            _ => (HttpStatusCode.InternalServerError, "internal"),
        };
        return new OrleansMlException(status, code, exception.Message, innerException: exception)
        {
            Failure = exception is TimeoutException or OrleansException
                ? CallFailure.Lost
                : GatewayFailure.FailureOf(status),
        };
    }
}
