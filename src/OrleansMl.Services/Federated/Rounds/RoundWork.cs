using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Federated.Starting;

namespace OrleansMl.Services.Federated.Rounds;

/// <summary>Runs jobs' long work beside their grains and tells them how it went. Thread-safe.</summary>
internal sealed partial class RoundWork(
    IGrainFactory grains,
    ModelPreparation preparation,
    RoundEnding ending,
    ILogger<RoundWork> logger
) : IRoundWork, IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Job, int Round), CancellationTokenSource> _running = [];
    private bool _stopped;

    public void Prepare(PreparationSpec ask) =>
        Begin(
            ask.Job,
            0,
            async (job, stop) =>
            {
                var model = await preparation.PrepareAsync(ask, stop);
                await job.PreparedAsync(model, stop);
            }
        );

    public void Combine(CombineRound ask) =>
        Begin(
            ask.Round.Job,
            ask.Round.Round,
            async (job, stop) =>
            {
                var result = await ending.CombineAsync(ask, stop);
                await job.CombinedAsync(ask.Round.Round, result, stop);
            }
        );

    public void Abandon(string job)
    {
        lock (_gate)
            foreach (var (key, stop) in _running)
                if (key.Job == job)
                    stop.Cancel();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _stopped = true;
            foreach (var stop in _running.Values)
                stop.Cancel();
        }
    }

    private void Begin(string job, int round, Func<IFederatedRounds, CancellationToken, Task> work)
    {
        var stop = new CancellationTokenSource();
        lock (_gate)
        {
            if (_stopped || !_running.TryAdd((job, round), stop))
            {
                stop.Dispose();
                return;
            }
        }
        // Off the grain's own scheduler, from which this is called.
        _ = Task.Run(() => RunAsync(job, round, work, stop), CancellationToken.None);
    }

    private async Task RunAsync(
        string job,
        int round,
        Func<IFederatedRounds, CancellationToken, Task> work,
        CancellationTokenSource stop
    )
    {
        var rounds = grains.GetGrain<IFederatedRounds>(job);
        try
        {
            await work(rounds, stop.Token);
        }
        catch (Exception error) when (stop.IsCancellationRequested)
        {
            LogAbandoned(error.GetType().Name, job, round);
        }
        catch (Exception error)
        {
            var mayRetry = MayRetry(error);
            LogFailed(error, job, round, mayRetry);
            if (DiskSpace.IsFull(error))
                // However long that lasts, the round's updates were acknowledged: it must not fail for it.
                await rounds.HeldUpAsync(round, error.Message);
            else
                await TellFailureAsync(rounds, job, round, error.Message, mayRetry);
        }
        finally
        {
            lock (_gate)
                _running.Remove((job, round));
            stop.Dispose();
        }
    }

    private async Task TellFailureAsync(
        IFederatedRounds rounds,
        string job,
        int round,
        string error,
        bool mayRetry
    )
    {
        try
        {
            await rounds.RoundWorkFailedAsync(round, error, mayRetry, CancellationToken.None);
        }
        catch (Exception lost)
        {
            // The job asks again, and hears of it then.
            LogUntold(lost, job, round);
        }
    }

    /// <summary>Whether the same work may go well next time: what is wrong with the ask or the numbers stays wrong.</summary>
    private static bool MayRetry(Exception error) =>
        error is ObjectDisposedException
        || error
            is not (
                InvalidInputException
                or NotFoundException
                or InvalidDataException
                or InvalidOperationException
                or ArgumentException
            );

    [LoggerMessage(
        LogLevel.Information,
        "The task for '{Job}', round {Round}, was abandoned ({Error})"
    )]
    private partial void LogAbandoned(string error, string job, int round);

    [LoggerMessage(
        LogLevel.Warning,
        "The task for '{Job}', round {Round}, failed; retryable: {MayRetry}"
    )]
    private partial void LogFailed(Exception error, string job, int round, bool mayRetry);

    [LoggerMessage(
        LogLevel.Warning,
        "'{Job}' could not be notified that the task for round {Round} failed; the job will poll again"
    )]
    private partial void LogUntold(Exception error, string job, int round);
}
