using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Federated.Simulation;

/// <summary>Keeps a simulation's slot tasks submitted while it has devices to run, and tells its queue which of them are ready.</summary>
/// <param name="ids">The tasks' IDs, which are the same in each of the simulation's attempts.</param>
/// <param name="spec">The request of each task.</param>
/// <param name="note">Publishes a note.</param>
internal sealed class SlotTasks(
    IReadOnlyList<string> ids,
    WorkSpec spec,
    SlotQueue queue,
    Func<string, Task> note,
    IGrainFactory grains,
    TimeProvider time
)
{
    /// <summary>A job without an open round may be paused, or waiting for a task of its own that needs one of these slots.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Runs until it is cancelled.</summary>
    /// <exception cref="InvalidInputException">A slot's task failed.</exception>
    public async Task KeepAsync(CancellationToken stop)
    {
        while (true)
        {
            await queue.WaitForDemandAsync(stop);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
            List<Task> branches =
            [
                .. ids.Select(id => FollowAsync(id, end.Token)),
                queue.WaitUntilIdleAsync(IdleTimeout, end.Token),
            ];
            var first = await Task.WhenAny(branches);
            await end.CancelAsync();
            await AwaitedWork.JoinAsync(branches);
            await first;

            foreach (var id in ids)
                queue.Set(id, null);
            await CancelAllAsync();
        }
    }

    /// <summary>Cancels the tasks that have no slot yet. The running ones end with the simulation's task.</summary>
    public Task CancelQueuedAsync() => CancelAsync(task => task.Phase is WorkPhase.Queued);

    /// <summary>Cancels the tasks, including the running ones.</summary>
    public Task CancelAllAsync() => CancelAsync(_ => true);

    private static SimulationSlotState? FindReady(WorkSnapshot task) =>
        task is { Phase: WorkPhase.Running, CancelRequested: false, Checkpoint: { } json }
        && JsonSerializer.Deserialize<SimulationSlotState>(json, ContractsJson.Options) is { } state
        && state.Attempt == task.Attempt
            ? state
            : null;

    private Task CancelAsync(Func<WorkSnapshot, bool> matches) =>
        Task.WhenAll(
            ids.Select(async id =>
            {
                var grain = grains.GetGrain<IWorkGrain>(id);
                if (
                    await GrainRetry.CallAsync(
                        () => grain.GetAsync(CancellationToken.None),
                        time,
                        CancellationToken.None
                    )
                        is { } task
                    && matches(task)
                )
                    await AwaitedWork.CancelAsync(grain, time);
            })
        );

    private async Task FollowAsync(string id, CancellationToken cancellationToken)
    {
        var grain = grains.GetGrain<IWorkGrain>(id);
        WorkSnapshot? task = null;
        while (task is not { Phase: WorkPhase.Failed })
        {
            task = await GrainRetry.CallAsync(NextAsync, time, cancellationToken);
            queue.Set(id, task is null ? null : FindReady(task));
            if (id == ids[0] && task?.WaitingReason is { } reason)
                await note($"Task '{id}' had to wait for a slot: {reason}");
        }
        throw new InvalidInputException(
            $"Task '{id}', which simulates the devices, failed: {task.Error}"
        );

        async Task<WorkSnapshot?> NextAsync()
        {
            if (task is { Phase: < WorkPhase.Succeeded })
                return await grain.WaitAsync(task.Revision, cancellationToken);

            var known = await AwaitedWork.StartAsync(
                token => grain.SubmitAsync(spec, token),
                cancellationToken
            );
            return known.Phase < WorkPhase.Succeeded
                ? known
                : await AwaitedWork.StartAsync(grain.ResumeAsync, cancellationToken);
        }
    }
}
