using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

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
        var snapshot = await CallAsync(SubmitAsync);
        // A resumed parent finds its child cancelled, or about to be.
        if (
            (snapshot.CancelRequested || snapshot.Phase is WorkPhase.Cancelled)
            && await EndAsync() is { Phase: WorkPhase.Cancelled }
        )
            snapshot = await CallAsync(async () =>
                await SubmitAsync() is { Phase: not WorkPhase.Cancelled } resumed
                    ? resumed
                    : await StartAsync(work.ResumeAsync, cancellationToken)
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
                            ?? await SubmitAsync();
                    },
                    time,
                    cancellationToken
                )
            )!;

        Task<WorkSnapshot> SubmitAsync() =>
            StartAsync(token => work.SubmitAsync(spec, token), cancellationToken);

        Task<WorkSnapshot> CallAsync(Func<Task<WorkSnapshot>> call) =>
            GrainRetry.CallAsync(call, time, cancellationToken);
    }

    /// <summary>
    /// Submits or resumes a task. Once the call has begun, it is not abandoned: the task could otherwise start after its cancelled
    /// parent has looked for children to cancel.
    /// </summary>
    public static Task<T> StartAsync<T>(
        Func<CancellationToken, Task<T>> start,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(start);
        cancellationToken.ThrowIfCancellationRequested();
        return start(CancellationToken.None);
    }

    /// <summary>Returns a submitted training run once it has ended. A run that was cancelled with its parent is resumed with it.</summary>
    public static async Task<TrainingRunSnapshot?> FinishAsync(
        IGrainFactory grains,
        TrainingRunSnapshot submitted,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(grains);
        ArgumentNullException.ThrowIfNull(submitted);
        var wasCancelled =
            submitted.CancelRequested || submitted.Phase is TrainingRunPhase.Cancelled;
        var ended = await WaitForEndAsync(grains, submitted, time, cancellationToken);
        if (!wasCancelled || ended is not { Phase: TrainingRunPhase.Cancelled })
            return ended;

        var resumed = await StartAsync(
            grains.GetGrain<ITrainingRunGrain>(submitted.Id.Value).ResumeAsync,
            cancellationToken
        );
        return await WaitForEndAsync(grains, resumed, time, cancellationToken);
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
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var last = await WaitForEndAsync(
            new TrainingEvent { Sequence = 0, Run = run },
            seen => seen.Run.Phase >= TrainingRunPhase.Succeeded,
            seen =>
                grains
                    .GetGrain<IWaitableRun>(seen.Run.Id.Value)
                    .WaitForChangeAsync(seen.Sequence, cancellationToken),
            time,
            cancellationToken
        );
        return last?.Run;
    }

    /// <summary>Returns whether an attempt stopped because its task was cancelled. Otherwise the task is moving to another silo, and its children must keep running.</summary>
    public static async Task<bool> IsCancelledAsync(IWorkGrain work, TimeProvider time) =>
        await GrainRetry.CallAsync(
            () => work.GetAsync(CancellationToken.None),
            time,
            CancellationToken.None
        )
            is { CancelRequested: true };

    /// <summary>Cancels the task if it exists.</summary>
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

    /// <summary>Cancels a training run, if it exists and has not ended.</summary>
    public static Task CancelAsync(ITrainingRunGrain run, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(run);
        return GrainRetry.CallAsync(
            async () =>
                await run.GetAsync(CancellationToken.None)
                    is { Phase: < TrainingRunPhase.Succeeded }
                    ? await run.CancelAsync(CancellationToken.None)
                    : null,
            time,
            CancellationToken.None
        );
    }

    /// <summary>Waits until the cancelled branches of a parent have returned, so that none starts a child after the children are cancelled.</summary>
    public static async Task JoinAsync(IEnumerable<Task> branches) =>
        await Task.WhenAll(branches).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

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
