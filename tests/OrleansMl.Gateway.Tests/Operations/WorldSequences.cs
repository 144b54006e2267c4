using System.Collections.Concurrent;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Sequences;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Serves every sequence with version 1.</summary>
public sealed class WorldSequences(ClusterWorld world) : ISequenceRunner
{
    public ConcurrentQueue<InferenceParameters> Calls { get; } = new();

    public ValueTask<InferenceResponse> StepAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        Calls.Enqueue(request.Parameters);
        return new(world.Predict($"{route.Version.Name}@1", request));
    }
}
