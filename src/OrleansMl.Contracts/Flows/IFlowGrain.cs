using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Flows;

/// <summary>
/// A flow is an automated workflow. Each trigger starts one run. A trigger is a scheduled time, new data, an alert or
/// another flow's run. The grain's key is the flow's name.
/// </summary>
[Alias("oml.IFlowGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Flow)]
public interface IFlowGrain : IGrainWithStringKey
{
    /// <summary>Creates or replaces the flow, and returns once the change is durable. Saving an unchanged definition has no effect.</summary>
    /// <param name="document">The flow's definition, as YAML.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="expected">
    /// Guards against concurrent edits: the save succeeds only if the flow is still at this revision. Pass null to skip the check. Pass 0
    /// to require that the flow does not exist yet.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The flow's definition is invalid. The exception's details give the location of each error.</exception>
    /// <exception cref="ConflictException">The flow's current revision differs from the revision that the caller expected.</exception>
    /// <exception cref="OverloadedException">There are too many flows.</exception>
    [Alias("Set")]
    Task<FlowSnapshot> SetAsync(
        string document,
        string by,
        long? expected,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the flow, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read)]
    [Alias("Get")]
    Task<FlowSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Pauses or resumes the flow. Scheduled runs that fall within the pause are skipped. Triggers such as new data or alerts are processed
    /// when the flow resumes.
    /// </summary>
    /// <exception cref="NotFoundException">No such flow.</exception>
    [Alias("Pause")]
    Task<FlowSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken);

    /// <summary>Runs the flow now, even if the flow is paused. If an earlier run is still active, the flow's overlap policy decides what happens.</summary>
    /// <param name="commandId">An idempotency key. A repeated call with the same key returns the same run, as long as that run is still in the flow's history.</param>
    /// <param name="ask">The run's options, as a <see cref="FlowRunRequest"/> in JSON. Pass null to run the entire flow with its default parameters.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotFoundException">No such flow.</exception>
    /// <exception cref="UnavailableException">An earlier run is still waiting to be submitted to the task queue.</exception>
    [Alias("Run")]
    Task<ScheduleFiring> RunAsync(
        string commandId,
        string? ask,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Runs the flow for past dataset versions or scheduled times. Successful runs are not repeated. A failed run resumes from the step where it failed.
    /// </summary>
    /// <returns>The id of the backfill task.</returns>
    /// <exception cref="InvalidInputException">The backfill's range is invalid, is empty, or contains too many dataset versions or scheduled times.</exception>
    [Alias("Backfill")]
    Task<string> BackfillAsync(FlowBackfill backfill, CancellationToken cancellationToken);

    /// <summary>Moves the flow to the trash without stopping its active runs. Does nothing if the flow does not exist.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Asks the flow to check whether any of its triggers has fired. The check runs shortly afterwards, and is not lost if the silo crashes. To
    /// prevent deadlocks, this method can run while the grain is busy with other calls.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [AlwaysInterleave]
    [Alias("Notice")]
    Task NoticeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Runs the flow for an event from a topic, if the event matches one of the flow's triggers. Delivering the same event again does not
    /// start another run.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="cause">The event's topic, partition and position, such as <c>topic/deliveries@2-1041</c>.</param>
    /// <param name="ask">A <see cref="FlowRunRequest"/> in JSON that contains the event.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">The flow is paused, or another run is already waiting. Deliver the event again later.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Take")]
    Task TakeAsync(string topic, string cause, string ask, CancellationToken cancellationToken);

    /// <summary>Records that a run of this flow has ended. If the run completed all its steps, any downstream flows are notified.</summary>
    /// <param name="run">The run.</param>
    /// <param name="error">The reason for the failure; null if the run did not fail.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("End")]
    Task EndAsync(string run, string? error, CancellationToken cancellationToken);
}
