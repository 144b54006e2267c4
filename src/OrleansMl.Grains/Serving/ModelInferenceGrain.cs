using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Serving;

/// <summary>Stateless, reentrant entry point for predictions by Orleans clients and callers inside the cluster.</summary>
[GrainType("model-inference")]
[StatelessWorker]
[Reentrant]
internal sealed class ModelInferenceGrain(ModelPredictor models, ModelSignatures signatures)
    : Grain,
        IModelInferenceGrain
{
    private const int MaxKeyLength = 200;

    public async Task<InferenceResponse> InferAsync(
        string reference,
        string? key,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (key?.Length > MaxKeyLength)
            throw new InvalidInputException(
                $"The request's routing key has {key.Length} characters, but the limit is {MaxKeyLength}."
            );

        var route = await models.RouteAsync(Call(reference, key), cancellationToken);
        await signatures.CheckDatesAsync(route.Version, request, cancellationToken);
        return await models.PredictAsync(route, request, cancellationToken);
    }

    public async Task<ModelDescription> DescribeAsync(
        string reference,
        CancellationToken cancellationToken
    )
    {
        var route = await models.RouteAsync(Call(reference, key: null), cancellationToken);
        var signature = await signatures.OfCallsAsync(route.Version, cancellationToken);
        return new ModelDescription
        {
            Model = route.Version.Name,
            Version = route.Version.Version,
            Inputs = signature.Inputs,
            Outputs = signature.Outputs,
        };
    }

    private InferenceCall Call(string reference, string? key)
    {
        var model = this.GetPrimaryKeyString();
        return ResourceName.IsValid(model)
            ? new InferenceCall(model, reference, key)
            : throw new InvalidInputException($"'{model}' is not a valid model name.");
    }
}
