using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs one job of a task in a new or idle worker process, and watches the process.</summary>
internal static class WorkerCall
{
    /// <summary>Lets a worker do a job.</summary>
    /// <param name="services">The silo's.</param>
    /// <param name="slot">The slot's id.</param>
    /// <param name="job">What to train.</param>
    /// <param name="kill">Ends the process; cancelled in the end.</param>
    /// <param name="refused">Told why the worker had to be killed.</param>
    /// <param name="follow">Reads what the worker says to its last word.</param>
    /// <param name="givesWay">Whether others on the machine go first.</param>
    public static async Task<T> RunAsync<T>(
        SupervisorServices services,
        string slot,
        AttemptInput job,
        CancellationTokenSource kill,
        Action<AttemptVerdict> refused,
        Func<WorkerChannel, WorkerProcess, WorkerWatch, Task<T>> follow,
        bool givesWay = false
    )
    {
        var warm = services.WarmWorkersOf(slot);
        var worker = warm?.Take(givesWay) ?? LinkedWorker.Start(services);
        var (link, process) = worker;
        var isReusable = false;
        try
        {
            if (givesWay)
                process.GiveWay();
            await using var killing = kill.Token.Register(process.Kill);
            await link.ConnectAsync(process, services.Options, kill.Token);
            await link.Channel.SendAsync(
                new StartTraining { Job = job, Reconnects = warm is not null },
                kill.Token
            );
            var watch = new WorkerWatch(
                services,
                slot,
                link.Channel,
                process,
                verdict =>
                {
                    refused(verdict);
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

    /// <summary>The device of a slot: <c>cpu:0</c> of <c>silo-1/cpu:0</c>.</summary>
    public static string DeviceOf(string slot) =>
        slot[(slot.IndexOf('/', StringComparison.Ordinal) + 1)..];
}
