using System.Text.Json;
using Orleans;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Work;

/// <summary>Reads and changes tasks. Their pages require access to all models.</summary>
internal sealed class WorkReader(IGrainFactory grains, WorkKinds kinds, AccessPolicy policy)
{
    private const int MaxStepLogs = 20;

    /// <summary>Returns a task.</summary>
    /// <exception cref="NotFoundException">No task has this ID.</exception>
    /// <exception cref="RequestException">The viewer may not see the task.</exception>
    public async Task<WorkSnapshot> FindAsync(
        Caller viewer,
        string id,
        CancellationToken cancellationToken
    )
    {
        policy.RequireRead(viewer, ResourceKind.Task, id, ClientScope.All);
        return await grains
            .GetGrain<IWorkGrain>(QueryReading.Name(id, "work"))
            .GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Task '{id}' was not found.");
    }

    /// <summary>Adds what the catalog omits to a task's summary: why it waits or was rejected, and the progress of an import.</summary>
    public async Task<TaskRow> DescribeAsync(WorkSummary task, CancellationToken cancellationToken)
    {
        if (
            task
            is not (
                { Phase: WorkPhase.Queued }
                or { IsRejected: true }
                or { Phase: WorkPhase.Running, Kind: ImportWork.Kind }
            )
        )
            return new TaskRow(task);

        return await grains.GetGrain<IWorkGrain>(task.Id).GetAsync(cancellationToken) switch
        {
            { Phase: WorkPhase.Queued } now => new(task, new(now.QueuePosition, now.WaitingReason)),
            { } now => new(task with { Progress = now.Progress }, Rejection: now.Rejection),
            null => new(task),
        };
    }

    /// <summary>Returns the logs of a failed flow run's failed steps. A step that was rejected at submission has none.</summary>
    public async Task<IReadOnlyList<(string Step, string Href)>> FindStepLogsAsync(
        WorkSnapshot task,
        CancellationToken cancellationToken
    )
    {
        if (
            task
            is not {
                Spec.Kind: FlowRunDocument.Kind,
                Phase: WorkPhase.Failed,
                Checkpoint: { } json
            }
        )
            return [];

        var steps = JsonSerializer.Deserialize<FlowRun>(json, ContractsJson.Options)!.Steps;
        List<(string, string)> logs = [];
        foreach (
            var step in steps.Where(step => step.Phase is FlowStepPhase.Failed).Take(MaxStepLogs)
        )
        {
            var href = step.ExecutionId?.Split('/') switch
            {
                ["run", var id]
                    when await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken)
                        is not null => $"runs/{id}#log",
                ["work", var id]
                    when await grains.GetGrain<IWorkGrain>(id).GetAsync(cancellationToken)
                        is not null => $"work/{id}#output",
                _ => null,
            };
            if (href is not null)
                logs.Add((step.Name, href));
        }
        return logs;
    }

    /// <summary>Checks whether a viewer may retry or resume a task.</summary>
    public bool MayResume(Caller viewer, string id, string kind) =>
        policy.Allows(viewer.Grant, OperationAccess.ControlTask.Any, ResourceKind.Task, id)
        && (
            kinds.Find(kind) is not { Options.RunsCode: true }
            || policy.Allows(viewer.Grant, OperationAccess.RunCode.Any, ResourceKind.Task, id)
        );

    /// <summary>Cancels or resumes a task.</summary>
    public Task<WorkSnapshot> ChangeAsync(
        string id,
        WorkChange change,
        CancellationToken cancellationToken
    )
    {
        var work = grains.GetGrain<IWorkGrain>(id);
        return change is WorkChange.Resume
            ? work.ResumeAsync(cancellationToken)
            : work.CancelAsync(cancellationToken);
    }
}
