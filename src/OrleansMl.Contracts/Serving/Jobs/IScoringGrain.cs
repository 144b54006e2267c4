using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// Accepts scoring job definitions, with the same validation and errors as <c>POST /api/v1/jobs</c>. The grain's key is the ID of the
/// new job. To watch or cancel the job, call <see cref="IInferenceJobGrain"/> with the job's ID as the key.
/// </summary>
[Alias("oml.IScoringGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface IScoringGrain : IGrainWithStringKey
{
    /// <summary>
    /// Submits a job that scores a dataset, and stores the job durably before returning. Resubmitting the same ID and definition
    /// yields the same job.
    /// </summary>
    /// <exception cref="InvalidInputException">
    /// The definition is invalid, or the dataset's rows do not match the model's inputs.
    /// </exception>
    /// <exception cref="NotFoundException">There is no such dataset or model.</exception>
    /// <exception cref="ConflictException">Another job has this ID.</exception>
    [Alias("Submit")]
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "job.submit", Kind = "job")]
    Task<InferenceJobSnapshot> SubmitAsync(string document, CancellationToken cancellationToken);
}
