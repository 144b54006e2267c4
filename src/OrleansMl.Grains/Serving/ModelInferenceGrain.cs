using Orleans.Concurrency;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Grains.Serving;

/// <summary>Stateless, reentrant entry point for predictions by Orleans clients and callers inside the cluster.</summary>
[GrainType("model-inference")]
[StatelessWorker]
[Reentrant]
internal sealed class ModelInferenceGrain(InClusterPredictions predictions)
    : Grain,
        IModelInferenceGrain
{
    public async Task<InferenceResponse> InferAsync(
        string reference,
        string? key,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        await predictions.InferAsync(
            new(this.GetPrimaryKeyString(), reference, key),
            request,
            cancellationToken
        );

    public Task<ModelDescription> DescribeAsync(
        string reference,
        CancellationToken cancellationToken
    ) => predictions.DescribeAsync(new(this.GetPrimaryKeyString(), reference), cancellationToken);
}
