using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Serves a model's predictions to Orleans clients. The grain's key is the model's name. As with HTTP and gRPC requests, the model's
/// traffic policy selects the version, and requests are monitored. The grain runs on the silo that receives the call.
/// </summary>
[Alias("oml.IModelInferenceGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelInferenceGrain : IGrainWithStringKey
{
    /// <summary>Runs the model.</summary>
    /// <param name="reference">
    /// The model version to run: a version number, an alias or <c>latest</c>. If the reference is empty, the model's traffic policy
    /// selects the version. Without a traffic policy, the default is the <c>champion</c>. A model without a champion uses its latest version.
    /// </param>
    /// <param name="key">
    /// An optional routing key of at most 200 characters, or null. A traffic split routes requests with the same key to the same
    /// version.
    /// </param>
    /// <param name="request">The tensors.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">
    /// A tensor's name, type, rank, shape or values are invalid, or the routing key is too long.
    /// </exception>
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

    /// <summary>
    /// Returns the inputs and outputs of a model version. <paramref name="reference"/> selects the version, as in an inference request.
    /// </summary>
    /// <exception cref="NotFoundException">No such model or version.</exception>
    [Alias("Describe")]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Key)]
    Task<ModelDescription> DescribeAsync(string reference, CancellationToken cancellationToken);
}
