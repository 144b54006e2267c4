using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// Accepts federated job definitions, with the same validation and errors as <c>POST /api/v1/federated/jobs</c>. The grain key is the job's
/// name. To watch or change a submitted job, use <see cref="IFederatedJobGrain"/> with the job's name as its key.
/// </summary>
[Alias("oml.IFederationGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FederatedJob)]
public interface IFederationGrain : IGrainWithStringKey
{
    /// <summary>Submits a job, and returns after the job has been stored durably. Submitting the same definition again returns the existing job.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid, or its name differs from the grain key.</exception>
    /// <exception cref="NotFoundException">A dataset or model that the definition refers to does not exist.</exception>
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
