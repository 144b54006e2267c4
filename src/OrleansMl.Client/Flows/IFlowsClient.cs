using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Flows;

/// <summary>The interface of <see cref="FlowsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IFlowsClient
{
    /// <inheritdoc cref="FlowsClient.SetAsync"/>
    Task<FlowSnapshot> SetAsync(
        string flow,
        string document,
        long? expected = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FlowsClient.CheckAsync"/>
    Task<FlowCheck> CheckAsync(string document, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FlowsClient.ListAsync"/>
    IAsyncEnumerable<FlowSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FlowsClient.GetAsync"/>
    Task<FlowSnapshot> GetAsync(string flow, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FlowsClient.PauseAsync"/>
    Task<FlowSnapshot> PauseAsync(string flow, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FlowsClient.ResumeAsync"/>
    Task<FlowSnapshot> ResumeAsync(string flow, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FlowsClient.RunAsync"/>
    Task<ScheduleFiring> RunAsync(
        string flow,
        FlowRunRequest? request = null,
        string? commandId = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FlowsClient.BackfillAsync"/>
    Task<WorkSnapshot> BackfillAsync(
        string flow,
        FlowBackfill backfill,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FlowsClient.DeleteAsync"/>
    Task DeleteAsync(string flow, CancellationToken cancellationToken = default);
}
