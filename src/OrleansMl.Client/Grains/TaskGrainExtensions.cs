using Orleans;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Grains;

/// <summary>Waits for training runs and tasks through Orleans grain calls. The wait continues even if a silo fails.</summary>
public static class TaskGrainExtensions
{
    /// <summary>Waits until a task, such as a hyperparameter search, has succeeded, failed or been cancelled, and returns its final state.</summary>
    /// <exception cref="NotFoundException">The task does not exist.</exception>
    public static async Task<WorkSnapshot> WaitForEndAsync(
        this IWorkGrain work,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(work);

        var task = await FindAsync(() => work.GetAsync(cancellationToken));
        while (task.Phase < WorkPhase.Succeeded)
            task = await FindAsync(() => work.WaitAsync(task.Revision, cancellationToken));

        return task;

        Task<WorkSnapshot> FindAsync(Func<Task<WorkSnapshot?>> call) =>
            GrainRetries.ExecuteAsync(
                async () =>
                    await call()
                    ?? throw new NotFoundException(
                        $"Task '{work.GetPrimaryKeyString()}' was not found."
                    ),
                cancellationToken
            );
    }

    /// <summary>Waits until a training run has succeeded, failed or been cancelled, and returns its final state.</summary>
    /// <exception cref="NotFoundException">The run does not exist.</exception>
    public static Task<TrainingRunSnapshot> WaitForEndAsync(
        this ITrainingRunGrain run,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(run);

        return GrainRetries.ExecuteAsync(
            async () => (await run.WatchAsync(cancellationToken).LastAsync(cancellationToken)).Run,
            cancellationToken
        );
    }
}
