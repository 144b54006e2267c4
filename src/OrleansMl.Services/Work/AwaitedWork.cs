using OrleansMl.Contracts.Work;

namespace OrleansMl.Services.Work;

/// <summary>Has work done by other work, whatever silos die meanwhile.</summary>
public static class AwaitedWork
{
    /// <summary>Submits work, and gives it as it ended. The same again finds it where it is, and goes on with what was cancelled.</summary>
    public static async Task<WorkSnapshot> DoAsync(
        IWorkGrain work,
        WorkSpec spec,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var snapshot = await AskAsync(() => work.SubmitAsync(spec, cancellationToken));
        // Whoever was stopped and goes on finds its work cancelled, or about to be.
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

        async Task<WorkSnapshot> EndAsync()
        {
            while (snapshot.Phase < WorkPhase.Succeeded)
                snapshot = await AskAsync(async () =>
                    await work.WaitAsync(snapshot.Revision, cancellationToken)
                    ?? await work.SubmitAsync(spec, cancellationToken)
                );
            return snapshot;
        }

        Task<WorkSnapshot> AskAsync(Func<Task<WorkSnapshot>> call) =>
            GrainRetry.CallAsync(call, time, cancellationToken);
    }

    /// <summary>Whether an attempt was stopped because somebody cancelled its work. Else its silo leaves, and what it has begun is to go on.</summary>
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
}
