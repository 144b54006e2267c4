using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs one job of a task in a new or idle worker process, and watches the process.</summary>
internal static class WorkerCall
{
    /// <summary>Runs a job in a worker process.</summary>
    /// <param name="slot">The slot's id.</param>
    /// <param name="kill">Kills the process. Always cancelled at the end.</param>
    /// <param name="rejected">Receives the reason if the worker is killed.</param>
    /// <param name="follow">Reads the worker's messages through the final one.</param>
    /// <param name="lowPriority">Whether the worker runs at lower priority.</param>
    public static async Task<T> RunAsync<T>(
        SupervisorServices services,
        string slot,
        WorkerJob job,
        CancellationTokenSource kill,
        Action<AttemptVerdict> rejected,
        Func<WorkerChannel, WorkerProcess, WorkerWatch, Task<T>> follow,
        bool lowPriority = false
    )
    {
        var warm = services.WarmWorkersOf(slot);
        var worker = warm?.Take(lowPriority) ?? LinkedWorker.Start(services);
        var (link, process) = worker;
        var isReusable = false;
        try
        {
            if (lowPriority)
                process.LowerPriority();
            await using var killing = kill.Token.Register(process.Kill);
            await link.ConnectAsync(process, services.Options, kill.Token);
            await link.Channel.SendAsync(
                new StartJob { Job = job, Reconnects = warm is not null },
                kill.Token
            );
            var watch = new WorkerWatch(
                services,
                slot,
                link.Channel,
                process,
                verdict =>
                {
                    rejected(verdict);
                    kill.Cancel();
                }
            );
            var watching = watch.RunAsync(kill.Token);
            try
            {
                var result = await follow(link.Channel, process, watch);
                isReusable = warm is not null && killing.Unregister();
                return result;
            }
            finally
            {
                await kill.CancelAsync();
                await watching;
            }
        }
        finally
        {
            if (!isReusable || !warm!.TryKeep(worker, services.MemoryLimitBytes))
                await worker.DisposeAsync();
        }
    }

    /// <summary>Returns a slot's device: <c>cpu:0</c> for <c>silo-1/cpu:0</c>.</summary>
    public static string DeviceOf(string slot) =>
        slot[(slot.IndexOf('/', StringComparison.Ordinal) + 1)..];
}
