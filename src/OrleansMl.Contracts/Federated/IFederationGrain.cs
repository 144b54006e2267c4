using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// Accepts federated job definitions, with the same validation and errors as <c>POST /api/v1/federated/jobs</c>. The key is the job's
/// name; use <see cref="IFederatedJobGrain"/> with the same key to watch or change the job.
/// </summary>
[Alias("oml.IFederationGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FederatedJob)]
public interface IFederationGrain : IGrainWithStringKey
{
    /// <summary>Submits a job; durable on return. Resubmitting the same definition yields the same job.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid, or its name differs from the grain key.</exception>
    /// <exception cref="NotFoundException">There is no such dataset or model.</exception>
    /// <exception cref="ConflictException">A job with this name and a different definition exists.</exception>
    [Alias("Submit")]
    [ClientAccess(
        Permission.Train,
        ClientScope.Checked,
        Action = "federated.submit",
        Kind = "federated-job"
    )]
    Task<FederatedJobSnapshot> SubmitAsync(string document, CancellationToken cancellationToken);
}
