using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Serves predictions for a model, keyed by name, like HTTP and gRPC: the traffic policy selects the version, and requests are
/// monitored. Runs on the silo that receives the call.
/// </summary>
[Alias("oml.IModelInferenceGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelInferenceGrain : IGrainWithStringKey
{
    /// <summary>Runs the model.</summary>
    /// <param name="reference">A version number, an alias or <c>latest</c>. If empty, the traffic policy decides, then the alias <c>champion</c>, then the latest version.</param>
    /// <param name="key">The routing key that keeps a caller on one version of a traffic split, at most 200 characters; null for none.</param>
    /// <param name="request">The tensors.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">A tensor's name, type, rank, shape or values are invalid, or the key is too long.</exception>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    /// <exception cref="OverloadedException">Too many requests are queued for the version.</exception>
    /// <exception cref="UnavailableException">The version is currently unavailable.</exception>
    [Alias("Infer")]
    [ClientAccess(Permission.Predict, ClientScope.Key)]
    Task<InferenceResponse> InferAsync(
        string reference,
        string? key,
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the inputs and outputs of the version that would serve the request.</summary>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    [Alias("Describe")]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    Task<ModelDescription> DescribeAsync(string reference, CancellationToken cancellationToken);
}
