using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Flows;

/// <summary>Manages flows, which are workflows triggered by schedules, new data, alerts and other flows.</summary>
public sealed class FlowsClient : IFlowsClient
{
    private const string Root = "api/v1/flows";
    private readonly GatewayTransport _transport;

    internal FlowsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Creates or replaces a flow. Saving the same document again has no effect.</summary>
    /// <param name="flow">The flow's name, at most 40 characters.</param>
    /// <param name="document">The flow's definition as YAML.</param>
    /// <param name="expected">
    /// Guards against concurrent edits: the save succeeds only if the flow is still at this revision. Pass null to skip the check. Pass 0
    /// to require that the flow does not exist yet.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the document may already have been saved.</param>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with each error's location), the flow does not have the expected revision (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<FlowSnapshot> SetAsync(
        string flow,
        string document,
        long? expected = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return Path(flow)
            .With("expected", expected)
            .PutAsync<FlowSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Validates a flow and reports what it would do and when, without saving it.</summary>
    /// <exception cref="OrleansMlException">The document is invalid, or the cluster did not respond.</exception>
    public Task<FlowCheck> CheckAsync(
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add("check")
            .PostAsync<FlowCheck>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Lists flows, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<FlowSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At(Root).ListAsync<FlowSummary>(limit, cancellationToken);

    /// <summary>Gets a flow, including its triggers and what happened when they recently fired.</summary>
    /// <exception cref="OrleansMlException">The flow does not exist, or the cluster did not respond.</exception>
    public Task<FlowSnapshot> GetAsync(
        string flow,
        CancellationToken cancellationToken = default
    ) => Path(flow).GetAsync<FlowSnapshot>(cancellationToken);

    /// <summary>Pauses a flow.</summary>
    /// <exception cref="OrleansMlException">The flow does not exist, or the cluster did not respond.</exception>
    public Task<FlowSnapshot> PauseAsync(
        string flow,
        CancellationToken cancellationToken = default
    ) => Path(flow).Add("pause").PostAsync<FlowSnapshot>(cancellationToken);

    /// <summary>Resumes a paused flow.</summary>
    /// <exception cref="OrleansMlException">The flow does not exist, or the cluster did not respond.</exception>
    public Task<FlowSnapshot> ResumeAsync(
        string flow,
        CancellationToken cancellationToken = default
    ) => Path(flow).Add("resume").PostAsync<FlowSnapshot>(cancellationToken);

    /// <summary>Runs a flow now.</summary>
    /// <param name="flow">The flow.</param>
    /// <param name="request">Options for this run, such as parameter values and the step to start from. Pass null to run the whole flow.</param>
    /// <param name="commandId">An ID that makes the call idempotent. A second call with the same ID returns the original run. If no ID is given, the client generates one.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the run may already have started.</param>
    /// <exception cref="OrleansMlException">The flow does not exist, or the cluster did not respond.</exception>
    public Task<ScheduleFiring> RunAsync(
        string flow,
        FlowRunRequest? request = null,
        string? commandId = null,
        CancellationToken cancellationToken = default
    )
    {
        var path = Path(flow)
            .Add("run")
            .With("commandId", commandId ?? CommandId.New(_transport.Options.TimeProvider));
        return request is null
            ? path.PostAsync<ScheduleFiring>(cancellationToken)
            : path.PostAsync<ScheduleFiring>(GatewayContent.Json(request), cancellationToken);
    }

    /// <summary>Runs a flow for past dataset versions or past scheduled times. Runs that already succeeded are not repeated.</summary>
    /// <returns>The backfill task.</returns>
    /// <exception cref="OrleansMlException">There is nothing to backfill, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> BackfillAsync(
        string flow,
        FlowBackfill backfill,
        CancellationToken cancellationToken = default
    ) =>
        Path(flow)
            .Add("backfill")
            .PostAsync<WorkSnapshot>(GatewayContent.Json(backfill), cancellationToken);

    /// <summary>Deletes a flow. Runs of the flow that have already started continue.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task DeleteAsync(string flow, CancellationToken cancellationToken = default) =>
        Path(flow).DeleteAsync(cancellationToken);

    private GatewayPath Path(string flow) => _transport.At(Root).Add(flow);
}
