using Orleans;
using OrleansMl.Console.Trust;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Console.Work;

/// <summary>Reads and changes tasks. Their pages require access to all models.</summary>
internal sealed class WorkReader(IGrainFactory grains, AccessPolicy policy)
{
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

    /// <summary>Checks whether a viewer may retry or resume a task.</summary>
    public bool MayResume(Caller viewer, string id, string kind) =>
        policy.Allows(viewer.Grant, Permission.Train, ResourceKind.Task, id)
        && (
            kind is not (ScriptDocument.Kind or NotebookTasks.Kind or CodeSearchState.Kind)
            || policy.Allows(viewer.Grant, Permission.RunCode, ResourceKind.Task, id)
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
