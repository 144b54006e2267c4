using System.Globalization;
using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Serving;

/// <summary>
/// Serves one model version, locally if this silo has the serve role and otherwise on a silo that does. Reentrant, so
/// that a call waiting for a model load or a thread does not block others.
/// </summary>
[GrainType("predictor")]
[StatelessWorker]
[Reentrant]
internal sealed class PredictorGrain(
    PipelinePredictor predictor,
    ModelSignatures signatures,
    InClusterPredictions predictions
) : Grain, IPredictorGrain
{
    public Task<InferenceResponse> PredictAsync(
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var version = Version();
        var call = new InferenceCall(
            version.Name,
            version.Version.ToString(CultureInfo.InvariantCulture)
        );
        return predictions.InferAsync(call, request, cancellationToken).AsTask();
    }

    public async Task<ModelSignature> GetSignatureAsync(CancellationToken cancellationToken)
    {
        await predictor.LoadAsync(Version(), cancellationToken);
        return await signatures.GetAsync(Version(), cancellationToken);
    }

    private ModelVersionId Version() =>
        ModelVersionId.TryParse(this.GetPrimaryKeyString(), null, out var version)
            ? version
            : throw new InvalidInputException(
                $"'{this.GetPrimaryKeyString()}' is not a model version: expected name@version, for example churn@7."
            );
}
