using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Acceleration;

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
        _services = services;
        _slot = slot;
        _stop = stop;
        Device = AcceleratorMonitor.IsGpu(slot) ? WorkerCall.DeviceOf(slot) : "cpu:0";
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
    /// <exception cref="AcceleratorFailureException">The slot's device failed.</exception>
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
        var reported = 0L;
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
            (channel, watch) => message => HandleAsync(message, channel, watch),
            lowPriority: true
        );
        return job.OutcomeOf(outcome ?? throw new OperationCanceledException(_stop));

        async Task HandleAsync(WorkerMessage message, WorkerChannel channel, WorkerWatch watch)
        {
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
            }
        }
    }
}
