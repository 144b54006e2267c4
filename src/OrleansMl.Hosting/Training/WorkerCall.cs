using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs one job of a task in a new or idle worker process, and watches the process.</summary>
internal static class WorkerCall
{
    /// <summary>Runs a job in a worker process. Returns its outcome, or null if the worker stopped on request.</summary>
    /// <param name="slot">The slot's id.</param>
    /// <param name="kill">Kills the process. Always cancelled at the end.</param>
    /// <param name="follow">Called once the job has started. Returns the handler of the worker's messages.</param>
    /// <param name="lowPriority">Whether the worker runs at lower priority.</param>
    /// <exception cref="InvalidInputException">Another attempt would fail in the same way.</exception>
    /// <exception cref="AcceleratorFailureException">The slot's device failed.</exception>
    public static async Task<WorkerOutcome?> RunAsync(
        SupervisorServices services,
        string slot,
        WorkerJob job,
        CancellationTokenSource kill,
        Func<WorkerChannel, WorkerWatch, Func<WorkerMessage, Task>> follow,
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

            AttemptVerdict? verdict = null;
            var watch = new WorkerWatch(services, slot, link.Channel, process, reason =>
            {
                verdict = reason;
                kill.Cancel();
            });
            var watching = watch.RunAsync(kill.Token);
            try
            {
                var last = await WorkerMessages.ReadAsync(
                    link.Channel,
                    watch,
                    follow(link.Channel, watch)
                );
                if (
                    last
                    is not (WorkerCompleted or WorkerFailed { Kind: WorkerFailureKind.Stopped })
                )
                    throw DescribeFailure(last, process, kill.Token);

                isReusable = warm is not null && killing.Unregister();
                return (last as WorkerCompleted)?.Outcome;
            }
            catch (Exception e)
                when (e is IOException or OperationCanceledException && verdict is not null)
            {
                throw verdict.ToException();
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

    private static Exception DescribeFailure(
        WorkerMessage? last,
        WorkerProcess process,
        CancellationToken kill
    )
    {
        if (last is WorkerFailed failed)
            return AttemptVerdict.Of(failed).ToException();
        if (kill.IsCancellationRequested)
            return new OperationCanceledException(kill);

        return new AttemptVerdict(
            AttemptOutcome.Crashed,
            $"The worker process exited before its job finished. {string.Join(' ', process.LogTail.TakeLast(3))}"
        ).ToException();
    }
}
