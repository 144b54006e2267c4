using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Flows;

/// <summary>A flow by its name: runs its steps at its times, for new data, alerts and other flows, once for each cause.</summary>
[Alias("oml.IFlowGrain")]
[ClientAccess(Permission.None)]
public interface IFlowGrain : IGrainWithStringKey
{
    /// <summary>Makes the flow or replaces it; durable when this returns. The same document again changes nothing.</summary>
    /// <param name="document">YAML.</param>
    /// <param name="by">Who sets it.</param>
    /// <param name="expected">When given: set only if this is its revision now; 0: there is none.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="InvalidInputException">The document is wrong; the details have each error's place.</exception>
    /// <exception cref="ConflictException">It has another revision.</exception>
    /// <exception cref="OverloadedException">There are too many flows.</exception>
    [Alias("Set")]
    Task<FlowSnapshot> SetAsync(
        string document,
        string by,
        long? expected,
        CancellationToken cancellationToken
    );

    /// <summary>The flow, or null when there is none of this name.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("Get")]
    Task<FlowSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Pauses it or lets it go on; times that were due meanwhile are not made up for, what it waited for beside the clock is.</summary>
    /// <exception cref="NotFoundException">No such flow.</exception>
    [Alias("Pause")]
    Task<FlowSnapshot> PauseAsync(bool paused, CancellationToken cancellationToken);

    /// <summary>Runs it now, paused or not; the overlap policy holds.</summary>
    /// <param name="commandId">The same id again is the same run, while it is in the history.</param>
    /// <param name="ask">A <see cref="FlowRunRequest"/> as JSON; null: the whole, with the document's values.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="NotFoundException">No such flow.</exception>
    /// <exception cref="UnavailableException">An earlier run is not submitted yet.</exception>
    [Alias("Run")]
    Task<ScheduleFiring> RunAsync(
        string commandId,
        string? ask,
        CancellationToken cancellationToken
    );

    /// <summary>Runs it for what was before: versions, or times of its schedule. What has succeeded for one is not done again; what failed goes on with the step that did.</summary>
    /// <returns>The id of the work that does so.</returns>
    /// <exception cref="InvalidInputException">There is nothing to run for, or too much.</exception>
    [Alias("Backfill")]
    Task<string> BackfillAsync(FlowBackfill backfill, CancellationToken cancellationToken);

    /// <summary>Removes it; its runs go on. Nothing happens when there is none.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Something that it may wait for has happened: it looks soon, whatever dies. It never waits for the flow, which may be asking whoever tells.</summary>
    [AlwaysInterleave]
    [Alias("Notice")]
    Task NoticeAsync(CancellationToken cancellationToken);

    /// <summary>Runs it for an event of a topic, unless it is not for such. The same cause again is the same run.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="cause">The event's place: <c>topic/deliveries@2-1041</c>.</param>
    /// <param name="ask">A <see cref="FlowRunRequest"/> with the event, as JSON.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="UnavailableException">It is paused, or another run waits already: bring the event again later.</exception>
    [Alias("Take")]
    Task TakeAsync(string topic, string cause, string ask, CancellationToken cancellationToken);

    /// <summary>A run has ended. Of one that has done all its steps, flows that wait for this one are told.</summary>
    /// <param name="run">The run.</param>
    /// <param name="error">Why it failed; null: it did not.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    [Alias("End")]
    Task EndAsync(string run, string? error, CancellationToken cancellationToken);
}
