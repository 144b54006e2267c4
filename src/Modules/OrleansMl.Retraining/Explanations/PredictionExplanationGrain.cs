using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Retraining.Explanations;

/// <summary>Explains on the silo that got the call. It has no state, so explanations never wait for each other.</summary>
[GrainType("prediction-explanation")]
[StatelessWorker]
[Reentrant]
internal sealed class PredictionExplanationGrain(StoredExplainer explainer)
    : Grain,
        IPredictionExplanationGrain
{
    public Task<PredictionExplanation> ExplainAsync(
        StoredPredictionQuery query,
        CancellationToken cancellationToken
    ) => explainer.ExplainAsync(this.GetPrimaryKeyString(), query ?? new(), cancellationToken);
}
