using Orleans;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving.Transports;

/// <summary>Sends requests as grain calls, from a silo or an Orleans client. Orleans chooses the silo.</summary>
internal sealed class GrainInferenceTransport(IGrainFactory grains) : IInferenceTransport
{
    /// <summary>A placeholder endpoint that represents the cluster.</summary>
    public static readonly Uri Cluster = new("orleans://cluster/");

    public string Name => "grain";

    public async Task<InferenceResponse> InferAsync(
        Uri endpoint,
        ResilientCall call,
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
            throw GrainErrors.Describe(e);
        }
    }

    public async Task<ModelDescription> DescribeAsync(
        Uri endpoint,
        ResilientCall call,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await Grain(call).DescribeAsync(call.Options.Reference ?? "", cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw GrainErrors.Describe(e);
        }
    }

    public void Dispose() { }

    private IModelInferenceGrain Grain(ResilientCall call) =>
        grains.GetGrain<IModelInferenceGrain>(call.Model);
}
