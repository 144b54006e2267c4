using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>
/// Manages a schedule that submits scoring jobs at the times given by a cron expression. The grain's key is the schedule's
/// name.
/// </summary>
[Alias("oml.IBatchScheduleGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Schedule)]
public interface IBatchScheduleGrain : IGrainWithStringKey
{
    /// <summary>
    /// Creates or replaces the schedule. The change is stored durably before the call returns. Setting the same spec again has no
    /// effect.
    /// </summary>
    /// <param name="spec">
    /// The schedule's spec. A change to the scheduled times applies only to the future, so no jobs are submitted for past times.
    /// </param>
    /// <param name="expected">
    /// The revision that the schedule must currently have, or null to skip the check. An expected revision of 0 requires that the
    /// schedule does not exist yet.
    /// </param>
    /// <param name="cancellationToken">Cancels waiting for the call's result.</param>
    /// <exception cref="InvalidInputException">The spec is invalid.</exception>
    /// <exception cref="ConflictException">The schedule does not have the expected revision.</exception>
    /// <exception cref="OverloadedException">There are too many schedules.</exception>
    [Alias("Set")]
    Task<BatchScheduleSnapshot> SetAsync(
        BatchScheduleSpec spec,
        long? expected,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the schedule, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("Get")]
    Task<BatchScheduleSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Pauses or resumes the schedule. Jobs that were due while the schedule was paused are not submitted later.</summary>
    /// <exception cref="NotFoundException">No such schedule.</exception>
    [Alias("Pause")]
    Task<BatchScheduleSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken);

    /// <summary>
    /// Fires the schedule now, regardless of its cron expression and even if it is paused. If the schedule's previous job has not
    /// ended, the schedule's overlap policy decides what happens.
    /// </summary>
    /// <param name="commandId">
    /// An idempotency key chosen by the caller. Repeating a call with the same key returns the original result, as long as that
    /// result is still in the schedule's history.
    /// </param>
    /// <param name="cancellationToken">Cancels waiting for the call's result.</param>
    /// <exception cref="NotFoundException">No such schedule.</exception>
    /// <exception cref="UnavailableException">The schedule is still submitting its previous job.</exception>
    [Alias("Run")]
    Task<ScheduleFiring> RunAsync(string commandId, CancellationToken cancellationToken);

    /// <summary>
    /// Moves the schedule to the trash without stopping the jobs that it has submitted. The call has no effect if the schedule does not exist.
    /// </summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);
}
