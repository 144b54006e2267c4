using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Flows;

/// <summary>A flow, keyed by name. It runs its steps once per trigger: a schedule time, new data, an alert or another flow's run.</summary>
[Alias("oml.IFlowGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Flow)]
public interface IFlowGrain : IGrainWithStringKey
{
    /// <summary>Creates or replaces the flow; the change is durable when this returns. Setting the same document again has no effect.</summary>
    /// <param name="document">The flow's definition, as YAML.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="expected">If given, the flow is saved only if its current revision equals this value. Pass 0 to require that the flow does not exist yet.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The document is invalid; the details give each error's location.</exception>
    /// <exception cref="ConflictException">The flow has a different revision.</exception>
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

    /// <summary>Pauses or resumes the flow. Schedule times missed during the pause are skipped; other triggers are processed on resume.</summary>
    /// <exception cref="NotFoundException">No such flow.</exception>
    [Alias("Pause")]
    Task<FlowSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken);

    /// <summary>Runs the flow now, even if it is paused. The overlap policy applies.</summary>
    /// <param name="commandId">An idempotency key: repeating it returns the same run while that run is in the history.</param>
    /// <param name="ask">A <see cref="FlowRunRequest"/> as JSON; null runs the entire flow with its default parameters.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotFoundException">No such flow.</exception>
    /// <exception cref="UnavailableException">An earlier run is still waiting to be submitted to the task queue.</exception>
    [Alias("Run")]
    Task<ScheduleFiring> RunAsync(
        string commandId,
        string? ask,
        CancellationToken cancellationToken
    );

    /// <summary>Runs the flow for past dataset versions or schedule times. Successful runs are not repeated; failed runs resume at the failed step.</summary>
    /// <returns>The id of the backfill task.</returns>
    /// <exception cref="InvalidInputException">The range is invalid, or it contains no dataset versions or scheduled times, or too many.</exception>
    [Alias("Backfill")]
    Task<string> BackfillAsync(FlowBackfill backfill, CancellationToken cancellationToken);

    /// <summary>Deletes the flow; its runs continue. Does nothing if the flow does not exist.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Notifies the flow that a trigger may have occurred. The flow checks its triggers shortly afterwards, even if its silo crashes. The call does not wait for the flow's other calls to finish, which prevents deadlocks.</summary>
    [AlwaysInterleave]
    [Alias("Notice")]
    Task NoticeAsync(CancellationToken cancellationToken);

    /// <summary>Runs the flow for a topic's event, if the event matches its triggers. Repeating a trigger does not start another run.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="cause">The event's topic, partition and position, such as <c>topic/deliveries@2-1041</c>.</param>
    /// <param name="ask">A <see cref="FlowRunRequest"/> with the event, as JSON.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">The flow is paused, or another run is already waiting. Deliver the event again later.</exception>
    [Alias("Take")]
    Task TakeAsync(string topic, string cause, string ask, CancellationToken cancellationToken);

    /// <summary>Records the end of a run. If the run completed all its steps, flows that wait for this flow are notified.</summary>
    /// <param name="run">The run.</param>
    /// <param name="error">The reason for the failure; null if the run did not fail.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    [Alias("End")]
    Task EndAsync(string run, string? error, CancellationToken cancellationToken);
}
