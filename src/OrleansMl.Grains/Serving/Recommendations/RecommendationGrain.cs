using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Grains.Serving.Recommendations;

/// <summary>Stateless, reentrant entry point for recommendations.</summary>
[GrainType("recommendation")]
[StatelessWorker]
[Reentrant]
internal sealed class RecommendationGrain(RecommendationService recommender)
    : Grain,
        IRecommendationGrain
{
    public Task<RecommendationResponse> RecommendAsync(
        string reference,
        RecommendationRequest request,
        CancellationToken cancellationToken
    ) =>
        recommender.RecommendAsync(
            new(this.GetPrimaryKeyString(), reference),
            request,
            cancellationToken
        );
}
