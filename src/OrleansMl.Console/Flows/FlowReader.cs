using System.Text.Json;
using Orleans;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Flows;

/// <summary>Reads flows and their runs. Flow pages require access to all models.</summary>
internal sealed class FlowReader(IGrainFactory grains, AccessPolicy policy)
{
    /// <summary>Requires that a viewer may see a flow and a run. The run's ID comes from the query, so it is checked separately.</summary>
    /// <exception cref="RequestException">The viewer may not see one of them.</exception>
    public void RequireRead(Caller viewer, string flow, string? run)
    {
        policy.RequireRead(viewer, ResourceKind.Flow, flow, ClientScope.All);
        if (run is not null)
            policy.RequireRead(viewer, ResourceKind.Task, run, ClientScope.All);
    }

    /// <summary>Returns a flow.</summary>
    /// <exception cref="NotFoundException">No flow has this name.</exception>
    public async Task<FlowSnapshot> FindAsync(string flow, CancellationToken cancellationToken) =>
        await Grain(flow).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Flow '{flow}' was not found.");

    /// <summary>Returns a flow with one of its runs, by default the latest. The steps are null until the run has started.</summary>
    /// <exception cref="NotFoundException">No flow has this name, or the task is not one of its runs.</exception>
    public async Task<(
        FlowSnapshot Flow,
        FlowPlan? Plan,
        WorkSnapshot? Task,
        FlowRun? Run
    )> ReadAsync(string flow, string? run, CancellationToken cancellationToken)
    {
        var snapshot = await FindAsync(flow, cancellationToken);
        var plan = FlowDocument.TryParse(snapshot.Document, out var parsed, out _) ? parsed : null;
        var task = (run ?? snapshot.Run) is { } id
            ? await grains
                .GetGrain<IWorkGrain>(QueryReading.Name(id, "run"))
                .GetAsync(cancellationToken)
            : null;
        if (task is not null && FlowOf(task) != flow)
            throw new NotFoundException($"Task '{task.Id}' is not a run of flow '{flow}'.");

        var steps = (task?.Result ?? task?.Checkpoint) is { } json
            ? JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)
            : null;
        if (steps is not null)
            steps = steps with
            {
                Steps = await Task.WhenAll(
                    steps.Steps.Select(step => VerifyAsync(step, cancellationToken))
                ),
            };
        return (snapshot, plan, task, steps);
    }

    private static string? FlowOf(WorkSnapshot task) =>
        task.Spec.Kind is FlowRunDocument.Kind
            ? JsonSerializer
                .Deserialize<FlowRunDocument>(task.Spec.Document, ContractsJson.Options)
                ?.Flow
            : null;

    // A step that failed to submit its task has an execution ID, but there is no page to link to.
    private async Task<FlowStep> VerifyAsync(FlowStep step, CancellationToken cancellationToken)
    {
        if (
            step.Phase is not FlowStepPhase.Failed
            || step.ExecutionId?.Split('/') is not [var kind, var id]
        )
            return step;

        object? execution = kind switch
        {
            "run" => await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken),
            "job" => await grains.GetGrain<IInferenceJobGrain>(id).GetAsync(cancellationToken),
            _ => await grains.GetGrain<IWorkGrain>(id).GetAsync(cancellationToken),
        };
        return execution is null ? step with { ExecutionId = null } : step;
    }

    public Task RunAsync(string flow, string commandId, CancellationToken cancellationToken) =>
        Grain(flow).RunAsync(commandId, ask: null, cancellationToken);

    /// <summary>Pauses or resumes it.</summary>
    public Task PauseAsync(string flow, bool paused, CancellationToken cancellationToken) =>
        Grain(flow).PauseAsync(paused, cancellationToken);

    private IFlowGrain Grain(string flow) =>
        grains.GetGrain<IFlowGrain>(QueryReading.Name(flow, "flow"));
}
