using System.Text.Json;
using Orleans;
using OrleansMl.Console.Trust;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Flows;

/// <summary>Flows and their runs. Their pages are for viewers of all models.</summary>
internal sealed class FlowReader(IGrainFactory grains, AccessPolicy policy)
{
    /// <summary>Returns a flow.</summary>
    /// <exception cref="NotFoundException">No flow has this name.</exception>
    /// <exception cref="RequestException">The viewer may not see the flow.</exception>
    public async Task<FlowSnapshot> FindAsync(
        Caller viewer,
        string flow,
        CancellationToken cancellationToken
    )
    {
        policy.RequireRead(viewer, ResourceKind.Flow, flow, ClientScope.All);
        return await Grain(flow).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Flow '{flow}' was not found.");
    }

    /// <summary>Returns a run's steps, or null if it has not started. The ID may come from the query, so it is checked separately.</summary>
    /// <exception cref="RequestException">The viewer may not see the run.</exception>
    public async Task<FlowRun?> FindRunAsync(
        Caller viewer,
        string run,
        CancellationToken cancellationToken
    )
    {
        policy.RequireRead(viewer, ResourceKind.Task, run, ClientScope.All);
        var work = await grains
            .GetGrain<IWorkGrain>(QueryReading.Name(run, "run"))
            .GetAsync(cancellationToken);
        return (work?.Result ?? work?.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)
            : null;
    }

    /// <summary>Runs it now.</summary>
    public Task RunAsync(string flow, string commandId, CancellationToken cancellationToken) =>
        Grain(flow).RunAsync(commandId, ask: null, cancellationToken);

    /// <summary>Pauses it, or lets it go on.</summary>
    public Task PauseAsync(string flow, bool paused, CancellationToken cancellationToken) =>
        Grain(flow).PauseAsync(paused, cancellationToken);

    private IFlowGrain Grain(string flow) =>
        grains.GetGrain<IFlowGrain>(QueryReading.Name(flow, "flow"));
}
