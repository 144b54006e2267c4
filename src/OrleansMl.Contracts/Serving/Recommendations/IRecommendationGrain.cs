using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Recommendations;

/// <summary>Recommends items. The grain's key is the model's name, and it runs on the silo that receives the call.</summary>
[Alias("oml.IRecommendationGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IRecommendationGrain : IGrainWithStringKey
{
    /// <summary>Returns the best items. A traffic split keeps each user on one version.</summary>
    /// <param name="reference">A version number, an alias or <c>latest</c>; empty to let the traffic policy or the champion decide.</param>
    /// <param name="request">The user, the history or both.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The model is not a recommender, or the request is invalid.</exception>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    /// <exception cref="UnavailableException">The user's newest events cannot be read now.</exception>
    [Alias("Recommend")]
    [ClientAccess(Permission.Predict, ClientScope.Key)]
    Task<RecommendationResponse> RecommendAsync(
        string reference,
        RecommendationRequest request,
        CancellationToken cancellationToken
    );
}
