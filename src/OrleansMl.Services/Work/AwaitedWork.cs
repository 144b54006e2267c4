using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Work.PreviousRelease;

namespace OrleansMl.Services.Work;

/// <summary>Lets one task submit, await and cancel others. Waits are long polls on the task's grain, and survive its move to another silo.</summary>
public static class AwaitedWork
{
    /// <summary>Submits a task and returns it once it has ended. A repeated call finds the same task, and resumes it if it was cancelled.</summary>
    public static Task<WorkSnapshot> DoAsync(
        IWorkGrain work,
        WorkSpec spec,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => DoAsync(work, spec, _ => Task.CompletedTask, time, cancellationToken);

    /// <summary>Submits a task, passes on its progress, and returns it once it has ended.</summary>
    internal static async Task<WorkSnapshot> DoAsync(
        IWorkGrain work,
        WorkSpec spec,
        Func<WorkProgress, Task> report,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var snapshot = await AskAsync(() => work.SubmitAsync(spec, cancellationToken));
        // A resumed parent finds its child cancelled, or about to be.
        if (
            (snapshot.CancelRequested || snapshot.Phase is WorkPhase.Cancelled)
            && await EndAsync() is { Phase: WorkPhase.Cancelled }
        )
            snapshot = await AskAsync(async () =>
                await work.SubmitAsync(spec, cancellationToken)
                    is { Phase: not WorkPhase.Cancelled } resumed
                    ? resumed
                    : await work.ResumeAsync(cancellationToken)
            );
        return await EndAsync();

        // A task that expired in the meantime is submitted again.
        async Task<WorkSnapshot> EndAsync() =>
            (
                await WaitForEndAsync(
                    snapshot,
                    seen => seen.Phase >= WorkPhase.Succeeded,
                    async seen =>
                    {
                        if (seen.Progress is { } progress)
                            await report(progress);
                        return await work.WaitAsync(seen.Revision, cancellationToken)
                            ?? await work.SubmitAsync(spec, cancellationToken);
                    },
                    time,
                    cancellationToken
                )
            )!;

        Task<WorkSnapshot> AskAsync(Func<Task<WorkSnapshot>> call) =>
            GrainRetry.CallAsync(call, time, cancellationToken);
    }

    /// <summary>Returns a scoring job once it has ended, or null if it no longer exists.</summary>
    public static Task<InferenceJobSnapshot?> WaitForEndAsync(
        IGrainFactory grains,
        InferenceJobSnapshot job,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        WaitForEndAsync(
            job,
            seen => seen.Phase >= InferenceJobPhase.Succeeded,
            seen =>
                grains
                    .GetGrain<IInferenceJobGrain>(seen.Id)
                    .WaitAsync(seen.Revision, cancellationToken),
            time,
            cancellationToken
        );

    /// <summary>Returns a training run once it has ended, or null if it no longer exists.</summary>
    public static async Task<TrainingRunSnapshot?> WaitForEndAsync(
        IGrainFactory grains,
        TrainingRunSnapshot run,
        IClusterUpgrade upgrade,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var last = await WaitForEndAsync(
            new TrainingEvent { Sequence = 0, Run = run },
            seen => seen.Run.Phase >= TrainingRunPhase.Succeeded,
            WaitForChangeAsync,
            time,
            cancellationToken
        );
        return last?.Run;

        async Task<TrainingEvent?> WaitForChangeAsync(TrainingEvent seen)
        {
            var id = seen.Run.Id.Value;
            return await Release020.MayRunAsync(upgrade, cancellationToken)
                ? await Release020.WatchAsync(
                    grains.GetGrain<ITrainingRunGrain>(id),
                    time,
                    cancellationToken
                )
                : await grains
                    .GetGrain<IWaitableRun>(id)
                    .WaitForChangeAsync(seen.Sequence, cancellationToken);
        }
    }

    /// <summary>Returns whether an attempt stopped because its task was cancelled. Otherwise the task is moving to another silo, and its children must keep running.</summary>
    public static async Task<bool> IsCancelledAsync(IWorkGrain work, TimeProvider time) =>
        await GrainRetry.CallAsync(
            () => work.GetAsync(CancellationToken.None),
            time,
            CancellationToken.None
        )
            is { CancelRequested: true };

    /// <summary>Stops work where there is any.</summary>
    public static Task CancelAsync(IWorkGrain work, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(work);
        return GrainRetry.CallAsync(
            async () =>
                await work.GetAsync(CancellationToken.None) is null
                    ? null
                    : await work.CancelAsync(CancellationToken.None),
            time,
            CancellationToken.None
        );
    }

    private static async Task<T?> WaitForEndAsync<T>(
        T? task,
        Func<T, bool> hasEnded,
        Func<T, Task<T?>> waitForChange,
        TimeProvider time,
        CancellationToken cancellationToken
    )
        where T : class
    {
        while (task is { } seen && !hasEnded(seen))
            task = await GrainRetry.CallAsync(() => waitForChange(seen), time, cancellationToken);
        return task;
    }
}
