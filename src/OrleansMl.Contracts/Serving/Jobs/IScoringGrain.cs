using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// Accepts scoring job definitions, with the same validation and errors as <c>POST /api/v1/jobs</c>. The key is the ID of the new
/// job; use <see cref="IInferenceJobGrain"/> with the same key to watch or cancel the job.
/// </summary>
[Alias("oml.IScoringGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface IScoringGrain : IGrainWithStringKey
{
    /// <summary>Submits a job that scores a dataset; durable on return. Resubmitting the same ID and definition yields the same job.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid, or the rows do not match the model.</exception>
    /// <exception cref="NotFoundException">There is no such dataset or model.</exception>
    /// <exception cref="ConflictException">Another job has this ID.</exception>
    [Alias("Submit")]
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "job.submit", Kind = "job")]
    Task<InferenceJobSnapshot> SubmitAsync(string document, CancellationToken cancellationToken);
}
