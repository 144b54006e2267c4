using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A scoring job, keyed by its ID.</summary>
[Alias("oml.IInferenceJobGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface IInferenceJobGrain : IGrainWithStringKey
{
    /// <summary>Submits the job and stores it durably before returning. Resubmitting the same spec yields the same job.</summary>
    /// <exception cref="InvalidInputException">The spec is invalid.</exception>
    /// <exception cref="NotFoundException">No such dataset version.</exception>
    /// <exception cref="ConflictException">Another job has this ID.</exception>
    [Alias("Submit")]
    Task<InferenceJobSnapshot> SubmitAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the job, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Checked)]
    [Alias("Get")]
    Task<InferenceJobSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Waits up to about 15 seconds for the job's revision to differ from <c>seen</c>, and then returns the job. Returns null if the
    /// job does not exist.
    /// </summary>
    [AlwaysInterleave]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.Checked)]
    [Alias("Wait")]
    Task<InferenceJobSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken);

    /// <summary>Requests cancellation of the job. The call has no effect on a job that has ended.</summary>
    /// <exception cref="NotFoundException">No such job.</exception>
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "job.cancel", Kind = "job")]
    [Alias("Cancel")]
    Task<InferenceJobSnapshot> CancelAsync(CancellationToken cancellationToken);
}
