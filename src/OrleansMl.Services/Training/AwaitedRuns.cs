using OrleansMl.Contracts.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Training;

/// <summary>Waits for training runs that other work has begun.</summary>
public static class AwaitedRuns
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>The run as it ended; null: it is gone.</summary>
    public static async Task<TrainingRunSnapshot?> EndAsync(
        IGrainFactory grains,
        string run,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(grains);
        var grain = grains.GetGrain<ITrainingRunGrain>(run);
        while (true)
        {
            var snapshot = await GrainRetry.CallAsync(
                () => grain.GetAsync(cancellationToken),
                time,
                cancellationToken
            );
            if (snapshot is null or { Phase: >= TrainingRunPhase.Succeeded })
                return snapshot;
            await Task.Delay(Pause, time, cancellationToken);
        }
    }
}
