using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Work;

/// <summary>
/// A background task of any kind, which apps can submit, watch and cancel. The grain's key is the task's id. Training runs and scoring jobs
/// have their own grains.
/// </summary>
[Alias("oml.IWorkGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface IWorkGrain : IGrainWithStringKey
{
    /// <summary>Submits the task, and returns once the task is stored durably. Repeating the request returns the same task.</summary>
    /// <exception cref="InvalidInputException">No silo supports this kind of task, or the task's definition is invalid. The exception's details give the location of each error.</exception>
    /// <exception cref="ConflictException">The id was used for a different request.</exception>
    /// <exception cref="OverloadedException">Too many tasks of this kind are queued.</exception>
    [ClientAccess(Permission.Train, Action = "work.submit", Kind = "work")]
    [Alias("Submit")]
    Task<WorkSnapshot> SubmitAsync(WorkSpec spec, CancellationToken cancellationToken);

    /// <summary>Returns the task, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read)]
    [Alias("Get")]
    Task<WorkSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Waits up to about 15 seconds for the task's revision to differ from <paramref name="seen"/>. Returns the task, or null if the task
    /// does not exist.
    /// </summary>
    [AlwaysInterleave]
    [ClientAccess(Permission.Read)]
    [Alias("Wait")]
    Task<WorkSnapshot?> WaitAsync(long seen, CancellationToken cancellationToken);

    /// <summary>Requests cancellation of the task. The call has no effect if the task has already ended.</summary>
    /// <exception cref="NotFoundException">No such task.</exception>
    [ClientAccess(Permission.Train, Action = "work.cancel", Kind = "work")]
    [Alias("Cancel")]
    Task<WorkSnapshot> CancelAsync(CancellationToken cancellationToken);

    /// <summary>Requeues a failed or cancelled task, which resumes from its latest checkpoint.</summary>
    /// <exception cref="ConflictException">The task is neither failed nor cancelled.</exception>
    [ClientAccess(Permission.Train, Action = "work.resume", Kind = "work")]
    [Alias("Resume")]
    Task<WorkSnapshot> ResumeAsync(CancellationToken cancellationToken);
}
