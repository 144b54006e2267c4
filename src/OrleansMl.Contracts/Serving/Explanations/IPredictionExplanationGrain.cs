using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>Explains a model's stored predictions. The grain's key is the model's name.</summary>
[Alias("oml.IPredictionExplanationGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IPredictionExplanationGrain : IGrainWithStringKey
{
    /// <summary>
    /// Explains a prediction with the version and the inputs that it had, and stores nothing. The result is personal data, so a caller that
    /// may only predict is denied.
    /// </summary>
    /// <exception cref="InvalidInputException">The query names no prediction, or its options do not fit the version.</exception>
    /// <exception cref="NotFoundException">No such model, or the prediction was not stored, has expired or was erased.</exception>
    [ClientAccess(Permission.Report, ClientScope.Key, OwnerOnly = true)]
    [Alias("Explain")]
    Task<PredictionExplanation> ExplainAsync(
        StoredPredictionQuery query,
        CancellationToken cancellationToken
    );
}
