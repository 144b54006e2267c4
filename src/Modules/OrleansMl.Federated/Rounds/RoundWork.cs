using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Rounds;

/// <summary>Runs the long tasks of federated jobs (model preparation and aggregation) outside their grains and reports the outcome. Thread-safe.</summary>
internal sealed partial class RoundWork(
    IGrainFactory grains,
    ModelPreparation preparation,
    TrainingGraphs graphs,
    RoundFinalizer ending,
    ReferenceScores references,
    CustomStrategies strategies,
    ILogger<RoundWork> logger
) : IRoundWork, IDisposable, IDatabaseCache
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Job, int Round), CancellationTokenSource> _running = [];
    private bool _stopped;

    public void Prepare(PreparationSpec request) =>
        Start(request.Job, 0, async (job, cancellationToken) =>
        {
            try
            {
                var model = await preparation.PrepareAsync(request, cancellationToken);
                await job.PreparedAsync(model, cancellationToken);
            }
            catch (OperationCanceledException)
                when (cancellationToken.IsCancellationRequested && !Volatile.Read(ref _stopped))
            {
                // The job was cancelled. If only this silo stops, the task continues for the job's next activation.
                await graphs.CancelAsync(request.Spec);
                throw;
            }
        });

    public void Combine(CombineRound request) =>
        Start(request.Round.Job, request.Round.Round, async (job, cancellationToken) =>
        {
            // The round's updates are already acknowledged, so it waits for a corrected deployment instead of failing.
            if (request.Made is null && strategies.IsMissing(request.Spec.Strategy))
            {
                await job.ReportWaitingAsync(
                    request.Round.Round,
                    $"The strategy '{request.Spec.Strategy.Name}' is not registered on the silo that coordinates the job. Every silo must add it with AddOrleansMlStrategy."
                );
                return;
            }

            var result = await ending.CombineAsync(request, cancellationToken);
            result = await references.AddAsync(result, request, cancellationToken);
            await job.CombinedAsync(request.Round.Round, result, cancellationToken);
        });

    public void Abandon(string job)
    {
        lock (_gate)
            foreach (var (key, cancellation) in _running)
                if (key.Job == job)
                    cancellation.Cancel();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _stopped = true;
            foreach (var cancellation in _running.Values)
                cancellation.Cancel();
        }
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_gate)
        {
            // Round 0 is the preparation, which depends on no round.
            foreach (var (_, cancellation) in _running.Where(work => work.Key.Round > 0).ToList())
                cancellation.Cancel();
        }
    }

    /// <summary>Starts a task in the background, unless one is already running for the same job and round.</summary>
    private void Start(string job, int round, Func<IFederatedRounds, CancellationToken, Task> work)
    {
        var cancellation = new CancellationTokenSource();
        lock (_gate)
        {
            if (_stopped || !_running.TryAdd((job, round), cancellation))
            {
                cancellation.Dispose();
                return;
            }
        }

        // Leave the scheduler of the calling grain.
        _ = Task.Run(() => RunAsync(job, round, work, cancellation), CancellationToken.None);
    }

    private async Task RunAsync(
        string job,
        int round,
        Func<IFederatedRounds, CancellationToken, Task> work,
        CancellationTokenSource cancellation
    )
    {
        var rounds = grains.GetGrain<IFederatedRounds>(job);
        try
        {
            using var writes = new ArtifactWriteScope();
            await work(rounds, cancellation.Token);
        }
        catch (Exception error) when (cancellation.IsCancellationRequested)
        {
            LogAbandoned(error.GetType().Name, job, round);
        }
        catch (Exception error)
        {
            var mayRetry = MayRetry(error);
            LogFailed(error, job, round, mayRetry);

            // The round's updates are already acknowledged, so a full disk must stall the round rather than fail it.
            if (DiskSpace.IsFull(error))
                await rounds.ReportWaitingAsync(round, error.Message);
            else
                await ReportFailureAsync(rounds, job, round, error.Message, mayRetry);
        }
        finally
        {
            lock (_gate)
                _running.Remove((job, round));
            cancellation.Dispose();
        }
    }

    private async Task ReportFailureAsync(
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
        catch (Exception reportError)
        {
            // The job polls, so it will find out about the failure later.
            LogReportFailed(reportError, job, round);
        }
    }

    /// <summary>Returns whether a retry could succeed. Invalid requests and invalid data would fail again.</summary>
    private static bool MayRetry(Exception error) =>
        error is ObjectDisposedException
        || error
            is not (
                InvalidInputException
                or NotFoundException
                or AccessRefusedException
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
    private partial void LogReportFailed(Exception error, string job, int round);
}
