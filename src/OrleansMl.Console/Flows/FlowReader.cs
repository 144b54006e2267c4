using System.Text.Json;
using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Flows;

/// <summary>Flows and their runs. Their pages are for viewers of all models.</summary>
internal sealed class FlowReader(IGrainFactory grains)
{
    /// <summary>A flow.</summary>
    /// <exception cref="NotFoundException">There is none of this name.</exception>
    public async Task<FlowSnapshot> FindAsync(string flow, CancellationToken cancellationToken) =>
        await Grain(flow).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Flow '{flow}' was not found.");

    /// <summary>What one of its runs has done; null: nothing yet.</summary>
    public async Task<FlowRun?> FindRunAsync(string run, CancellationToken cancellationToken)
    {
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
