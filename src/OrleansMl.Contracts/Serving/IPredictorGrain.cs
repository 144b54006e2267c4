using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Serves predictions from one model version. The grain's key is the version's ID, such as <c>churn@7</c>. The grain runs on the
/// caller's silo if that silo has the <c>serve</c> role.
/// </summary>
[Alias("oml.IPredictorGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IPredictorGrain : IGrainWithStringKey
{
    /// <summary>Runs the model, like any request for a version number: it is monitored, but gets no prediction ID.</summary>
    /// <exception cref="InvalidInputException">A tensor's name, type, rank, shape or values are invalid.</exception>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="UnavailableException">The version can't be loaded now.</exception>
    [ClientAccess(Permission.Predict, ClientScope.Key)]
    [Alias("Predict")]
    Task<InferenceResponse> PredictAsync(
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Loads the version if necessary and returns its signature.</summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    [Alias("GetSignature")]
    Task<Models.ModelSignature> GetSignatureAsync(CancellationToken cancellationToken);
}
