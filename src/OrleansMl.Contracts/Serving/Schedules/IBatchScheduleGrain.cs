using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Schedules;

/// <summary>A schedule, keyed by name. Submits one scoring job for each time that matches its cron expression.</summary>
[Alias("oml.IBatchScheduleGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Schedule)]
public interface IBatchScheduleGrain : IGrainWithStringKey
{
    /// <summary>Creates or replaces the schedule. The change is stored durably before the call returns. Setting the same spec again has no effect.</summary>
    /// <param name="spec">The schedule's spec. Changed times apply from now on; past times are not backfilled.</param>
    /// <param name="expected">If given, the required current revision; 0 requires that the schedule does not exist.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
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

    /// <summary>Pauses or resumes the schedule. Firings that were due during the pause are not backfilled.</summary>
    /// <exception cref="NotFoundException">No such schedule.</exception>
    [Alias("Pause")]
    Task<BatchScheduleSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken);

    /// <summary>Fires the schedule now, regardless of its cron expression and even if it is paused. The overlap policy applies.</summary>
    /// <param name="commandId">An idempotency key: the same ID returns the same firing while that firing is in the history.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotFoundException">No such schedule.</exception>
    /// <exception cref="UnavailableException">An earlier firing's job has not been submitted yet.</exception>
    [Alias("Run")]
    Task<ScheduleFiring> RunAsync(string commandId, CancellationToken cancellationToken);

    /// <summary>Deletes the schedule; its jobs continue. Has no effect if the schedule does not exist.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);
}
