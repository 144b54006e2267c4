using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Training.Devices;

namespace OrleansMl.Hosting.Training.Jobs;

/// <summary>Runs the worker jobs of one attempt of a task on its compute slot, one after another. Disposal deletes their files.</summary>
internal sealed class SlotSession : IDisposable
{
    private readonly SupervisorServices _services;
    private readonly string _slot;
    private readonly CancellationToken _stop;

    /// <param name="slot">The id of the slot that the attempt holds.</param>
    /// <param name="task">The task's id.</param>
    /// <param name="stop">Kills the worker.</param>
    public SlotSession(
        SupervisorServices services,
        string slot,
        string task,
        int attempt,
        CancellationToken stop
    )
    {
        (_services, _slot, _stop) = (services, slot, stop);
        Device = DeviceMonitor.IsGpu(slot) ? WorkerCall.DeviceOf(slot) : "cpu:0";
        Scratch = services.Directories.CreateScratch(task, attempt);
        Files = new AttemptFiles(id => services.Local.AcquireAsync(id, stop));
    }

    /// <summary>The slot's device.</summary>
    public string Device { get; }

    /// <summary>The folder that the silo and the worker share.</summary>
    public string Scratch { get; }

    /// <summary>Fetches a job's input files.</summary>
    public AttemptFiles Files { get; }

    /// <summary>Runs a job at a low priority, with the slot's device, folder and limits.</summary>
    /// <param name="report">Receives each step that the job completes, and its preparation of the rows.</param>
    /// <param name="receive">Handles the job's own messages, and may reply on the channel. No other message is read in the meantime.</param>
    /// <exception cref="InvalidInputException">The job failed in a way that another attempt would repeat.</exception>
    /// <exception cref="DeviceFailureException">The slot's device failed.</exception>
    public Task<TOutcome> RunAsync<TOutcome>(
        IProduces<TOutcome> job,
        Func<TrainingProgress, Task>? report = null,
        Func<JobMessage, WorkerChannel, Task>? receive = null
    )
        where TOutcome : WorkerOutcome
    {
        var worker = RunWorkerAsync(job, report, receive);
        return _services.Devices?.GuardAsync(Device, worker, _stop) ?? worker;
    }

    public void Dispose()
    {
        Files.Dispose();
        Directory.Delete(Scratch, recursive: true);
    }

    private async Task<TOutcome> RunWorkerAsync<TOutcome>(
        IProduces<TOutcome> job,
        Func<TrainingProgress, Task>? report,
        Func<JobMessage, WorkerChannel, Task>? receive
    )
        where TOutcome : WorkerOutcome
    {
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(_stop);
        AttemptVerdict? verdict = null;
        var outcome = await WorkerCall.RunAsync(
            _services,
            _slot,
            (WorkerJob)job with
            {
                ScratchDirectory = Scratch,
                Device = Device,
                Threads = _services.Options.Threads,
                Cores = _services.Cores,
                MemoryLimitBytes = _services.MemoryLimitBytes,
            },
            kill,
            received => verdict = received,
            (channel, process, watch) =>
                WaitForEndAsync(channel, process, watch, () => verdict, report, receive),
            lowPriority: true
        );
        return job.OutcomeOf(outcome);
    }

    private async Task<WorkerOutcome> WaitForEndAsync(
        WorkerChannel channel,
        WorkerProcess process,
        WorkerWatch watch,
        Func<AttemptVerdict?> getVerdict,
        Func<TrainingProgress, Task>? report,
        Func<JobMessage, WorkerChannel, Task>? receive
    )
    {
        var reported = 0L;
        try
        {
            while (await channel.ReceiveAsync(CancellationToken.None) is { } message)
            {
                watch.RecordMessage(message);
                switch (message)
                {
                    case WorkerProgress { Progress: var progress }
                        when report is not null
                            && (progress.Step > reported || progress.PreparedRows is not null):
                        reported = Math.Max(reported, progress.Step);
                        await report(progress);
                        break;
                    case JobMessage own when receive is not null:
                        watch.Pause();
                        await receive(own, channel);
                        watch.Resume();
                        break;
                    case WorkerCompleted completed:
                        return completed.Outcome;
                    case WorkerFailed { Kind: WorkerFailureKind.DeviceError } failed:
                        throw new DeviceFailureException(failed.Message);

                    // These jobs are deterministic, so another attempt would fail in the same way.
                    case WorkerFailed failed:
                        throw new InvalidInputException(failed.Message);
                }
            }
        }
        catch (IOException) when (getVerdict() is not null || _stop.IsCancellationRequested)
        {
            // The worker was killed; the lines below give the reason.
        }

        _stop.ThrowIfCancellationRequested();
        if (getVerdict() is { Outcome: AttemptOutcome.OutOfMemory } outOfMemory)
            throw new InvalidInputException(outOfMemory.Error);
        throw new InvalidOperationException(
            getVerdict()?.Error
                ?? $"The worker process exited before its job finished. {string.Join(' ', process.LogTail.TakeLast(3))}"
        );
    }
}
