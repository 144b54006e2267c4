using OrleansMl.Contracts.Training;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;

namespace OrleansMl.Hosting.Training;

// Worker handling: data, process, connection and messages.
internal sealed partial class AttemptSession
{
    private async Task RunWorkerAsync(string scratch, Task reports)
    {
        // A share may have been revoked since the run was submitted.
        services.Projects.Require(Assignment.Run.Value, ResourceUses.Of(Assignment.Spec));

        using var files = new AttemptFiles(id => _reporter.AcquireAsync(id, _kill.Token));
        await using var partner = FindPartner();
        var part = partner is SharedRun shared
            ? await shared.GatherAsync(_kill.Token)
            : TrainingPart.Whole;
        var job = await PrepareAsync(scratch, files, part);
        var warm = services.WarmWorkersOf(slot);
        var worker = TakeIdleWorker(warm) ?? LinkedWorker.Start(services);
        var (link, process) = worker;
        LogStarted(Assignment.Run, Assignment.Attempt, slot, process.Id);
        var isReusable = false;
        var exit = "";
        try
        {
            await using var killing = _kill.Token.Register(process.Kill);
            await link.ConnectAsync(process, _options, _kill.Token);
            await link.Channel.SendAsync(
                new StartJob { Job = job, Reconnects = warm is not null },
                _kill.Token
            );
            Attach(link.Channel);
            await WatchAsync(link.Channel, process, reports, partner, willExit: warm is null);
            isReusable = warm is not null && _last is WorkerCompleted && killing.Unregister();
        }
        finally
        {
            Detach();
            if (!isReusable || !warm!.TryKeep(worker, services.MemoryLimitBytes))
            {
                process.Kill();
                await process.Exited;
                _logTail = process.LogTail;
                exit = process.ExitDescription;
                await worker.DisposeAsync();
            }
        }
        if (_last is null)
            SetVerdict(new AttemptVerdict(AttemptOutcome.Crashed, $"The worker process {exit}."));
    }

    /// <summary>Takes an idle worker. Only the final training of a search may use a trial's worker, because that has a low priority.</summary>
    private LinkedWorker? TakeIdleWorker(WarmWorkers? warm)
    {
        var endsSearch = Assignment.Spec.SubmittedBy.StartsWith(
            "search/",
            StringComparison.Ordinal
        );
        return (endsSearch ? warm?.Take(lowPriority: true) : null)
            ?? warm?.Take(lowPriority: false);
    }

    private WorkerPartner? FindPartner() =>
        Assignment.Spec switch
        {
            { Workers: > 1 } when services.Grains is { } grains => new SharedRun(
                services,
                grains,
                Assignment,
                Accelerators.OfSlot(slot)
            ),
            { Topic: not null } when services.Events is { } events => new OnlineRun(
                services,
                events,
                _reporter,
                Assignment,
                reason =>
                {
                    _handOverReason = reason;
                    RequestHandOver(reason);
                }
            ),
            _ => null,
        };

    private async Task<TrainingJob> PrepareAsync(
        string scratch,
        AttemptFiles files,
        TrainingPart part
    )
    {
        var job = await files.PrepareAsync(
            Assignment.Spec,
            Assignment.Dataset,
            scratch,
            device,
            services
        );
        return job with
        {
            Part = part,
            OpenRows = Assignment.OpenRows is { } open
                ? new(open, await files.FetchShardsAsync(open))
                : null,
            ResumeFrom = Assignment.ResumeFrom is { } checkpoint
                ? await files.FetchAsync(checkpoint.Artifact)
                : null,
            TrainingSecondsBefore = Assignment.TrainingSecondsBefore,
        };
    }

    private async Task WatchAsync(
        WorkerChannel channel,
        WorkerProcess process,
        Task reports,
        WorkerPartner? partner,
        bool willExit
    )
    {
        using var done = new CancellationTokenSource();
        var watch = new WorkerWatch(services, slot, channel, process, Kill);
        var watching = watch.RunAsync(done.Token);
        var sharing = partner?.RunAsync(channel, Kill, done.Token) ?? Task.CompletedTask;
        try
        {
            _last = await WorkerMessages.ReadAsync(channel, watch, HandleAsync);
            if (_last is not null && willExit)
                await process
                    .Exited.WaitAsync(
                        TimeSpan.FromSeconds(_options.StopTimeoutSeconds),
                        services.Time,
                        done.Token
                    )
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            await done.CancelAsync();
            await watching;
            await sharing;
        }

        async Task HandleAsync(WorkerMessage message)
        {
            if (partner?.TryEnqueue(message) == true)
                return;

            switch (message)
            {
                case WorkerProgress progress:
                    _mailbox.Add(progress);
                    await WaitForMailboxCapacityAsync(watch, reports);
                    break;
                case WorkerCheckpoint checkpoint:
                    _mailbox.Add(checkpoint);
                    break;
                default:
                    throw WorkerMessages.Unexpected(message);
            }
        }
    }

    private async Task WaitForMailboxCapacityAsync(WorkerWatch watch, Task reports)
    {
        if (_mailbox.Room.IsCompleted)
            return;
        watch.Pause();
        await Task.WhenAny(_mailbox.Room, reports).WaitAsync(_kill.Token);
        watch.Resume();
    }

    private void Attach(WorkerChannel channel)
    {
        lock (_lock)
            _channel = channel;
    }

    private void Detach()
    {
        lock (_lock)
            _channel = null;
    }
}
