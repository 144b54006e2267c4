using System.Runtime.CompilerServices;
using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Acceleration;
using OrleansMl.Services.Training.Distributed;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs a follower slot in distributed training. If its slot or silo is lost, the task is requeued and the next slot joins the current round.</summary>
internal sealed partial class SharedPartWork(
    SupervisorServices services,
    AcceleratorMonitor devices,
    IGrainFactory grains,
    ILogger<SharedPartWork> logger
) : IWork<SharedPart, SharedRounds>
{
    private const string Rounds = "rounds";
    private static readonly TimeSpan AttemptCheckInterval = TimeSpan.FromSeconds(2);

    public static WorkTraits Traits => new() { IsPart = true };

    /// <inheritdoc/>
    public async Task<SharedRounds> RunAsync(
        WorkContext<SharedPart, SharedRounds> work,
        CancellationToken stop
    )
    {
        var counted = new StrongBox<int>(work.Checkpoint?.Rounds ?? 0);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = WatchAttemptAsync(work.Document, ended);
        try
        {
            await TrainAsync(work, counted, ended.Token);
        }
        catch (Exception e) when (ended.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            LogLost(e, work.Document.Run, work.Document.Place);
        }
        finally
        {
            await ended.CancelAsync();
            await watching;
        }
        return new SharedRounds(counted.Value);
    }

    /// <summary>
    /// Cancels <paramref name="ended"/> once the leader's attempt is over; never throws. A leader that has died cannot end its parts,
    /// and the run's next attempt needs their slots.
    /// </summary>
    private async Task WatchAttemptAsync(SharedPart request, CancellationTokenSource ended)
    {
        while (!ended.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(AttemptCheckInterval, services.Time, ended.Token);
                if (await FindRunAsync(request, ended.Token) is null)
                    await ended.CancelAsync();
            }
            catch (Exception e)
            {
                // The run's grain may be moving to another silo, which says nothing about the attempt.
                if (!ended.IsCancellationRequested)
                    LogUnchecked(e, request.Run, request.Place);
            }
        }
    }

    private async Task TrainAsync(
        WorkContext<SharedPart, SharedRounds> work,
        StrongBox<int> counted,
        CancellationToken stop
    )
    {
        var request = work.Document;
        var meeting = grains.GetGrain<ISharedTraining>(
            SharedPart.KeyOf(request.Run, request.Attempt)
        );
        TrainingPart? part;
        while ((part = await meeting.JoinAsync(request.Place, stop)) is null)
            stop.ThrowIfCancellationRequested();
        if (part.Of == 0 || await FindRunAsync(request, stop) is not { } run)
            return;
        var dataset = await grains
            .GetGrain<IDatasetGrain>(run.Spec.Dataset.Name)
            .GetVersionAsync(run.Spec.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {run.Spec.Dataset} was not found.");
        using var kill = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var scratch = services.Directories.CreateScratch(
            $"{request.Run}-{request.Place}",
            request.Attempt
        );
        try
        {
            using var files = new AttemptFiles(id => services.Local.AcquireAsync(id, kill.Token));
            var job = await files.PrepareAsync(
                run.Spec,
                dataset,
                scratch,
                WorkerCall.DeviceOf(work.Slots[0]),
                services
            );
            var worker = FollowAsync(work, counted, meeting, job with { Part = part }, kill);
            await devices.GuardAsync(job.Device, worker, stop);
        }
        finally
        {
            // Not awaited: an unresponsive leader must not keep this slot busy.
            meeting.LeaveAsync(request.Place).Ignore();
            Directory.Delete(scratch, recursive: true);
        }
    }

    private async Task<WorkerOutcome?> FollowAsync(
        WorkContext<SharedPart, SharedRounds> work,
        StrongBox<int> counted,
        ISharedTraining meeting,
        TrainingJob job,
        CancellationTokenSource kill
    )
    {
        var request = work.Document;
        var idle = Channel.CreateUnbounded<int>();
        idle.Writer.TryWrite(0);
        var forwarding = Task.CompletedTask;
        try
        {
            return await WorkerCall.RunAsync(services, work.Slots[0], job, kill, (channel, _) =>
            {
                forwarding = ForwardRoundsAsync(request, meeting, channel, idle.Reader, kill);
                return SendChangeAsync;
            });
        }
        finally
        {
            await forwarding;
        }

        async Task SendChangeAsync(WorkerMessage message)
        {
            if (message is not RoundChange change)
                return;

            var content = await SharedFiles.StoreAsync(services, change.Path, kill.Token);
            var update = new SharedChange(change.Round, request.Place, content);
            if (await meeting.SendAsync(update).WaitAsync(kill.Token))
                counted.Value++;
            else
                await services.Store.DeleteAsync(content, kill.Token);

            idle.Writer.TryWrite(change.Round);
            var rounds = new SharedRounds(counted.Value);
            await work.ReportAsync(rounds.Rounds, null, Rounds, rounds);
        }
    }

    /// <summary>
    /// Hands the worker the newest round each time that it has nothing to do, until the training is over. A failure kills the worker,
    /// which would otherwise wait forever, and fails this attempt of the part.
    /// </summary>
    private async Task ForwardRoundsAsync(
        SharedPart request,
        ISharedTraining meeting,
        WorkerChannel channel,
        ChannelReader<int> idle,
        CancellationTokenSource kill
    )
    {
        var cancellationToken = kill.Token;
        IArtifactLease? weights = null;
        try
        {
            await foreach (var after in idle.ReadAllAsync(cancellationToken))
            {
                weights?.Dispose();
                weights = null;
                while (weights is null)
                {
                    var round = await meeting.NextAsync(request.Place, after, cancellationToken);
                    cancellationToken.ThrowIfCancellationRequested();
                    if (round is null)
                        continue;
                    if (round.Round == 0)
                    {
                        await channel.SendAsync(new RoundStarted(), cancellationToken);
                        return;
                    }
                    weights = await FindAsync(round.Weights, cancellationToken);
                    if (weights is null)
                        continue;
                    await channel.SendAsync(
                        new RoundStarted
                        {
                            Round = new RoundStart(
                                round.Round,
                                round.Step,
                                round.Until,
                                weights.Path
                            ),
                        },
                        cancellationToken
                    );
                }
            }
        }
        catch (Exception)
        {
            if (cancellationToken.IsCancellationRequested)
                return;
            await kill.CancelAsync();
            throw;
        }
        finally
        {
            weights?.Dispose();
        }
    }

    /// <summary>Fetches a round's weights. Returns null if the round ended first.</summary>
    private async Task<IArtifactLease?> FindAsync(
        ArtifactId weights,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await services.Local.AcquireAsync(weights, cancellationToken);
        }
        catch (ArtifactNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Gets the run if it is still in the attempt that requested this slot.</summary>
    private async Task<TrainingRunSnapshot?> FindRunAsync(
        SharedPart request,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<ITrainingRunGrain>(request.Run.Value).GetAsync(cancellationToken)
            is { Phase: TrainingRunPhase.Running } run
        && run.Attempt == request.Attempt
            ? run
            : null;

    [LoggerMessage(
        LogLevel.Information,
        "Run {Run}: shard {Place} stops, because the leader's attempt has ended"
    )]
    private partial void LogLost(Exception exception, TrainingRunId run, int place);

    [LoggerMessage(
        LogLevel.Debug,
        "Run {Run}: shard {Place} could not check whether the leader's attempt is still running"
    )]
    private partial void LogUnchecked(Exception exception, TrainingRunId run, int place);
}
