using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training;

/// <summary>
/// Runs one attempt on one slot: fetches the data, starts and monitors a worker process, forwards its messages and reports the outcome. The
/// first verdict wins and takes precedence over the worker's final message.
/// </summary>
internal sealed partial class AttemptSession(
    SupervisorServices services,
    string slot,
    string device,
    AttemptAssignment assignment
) : IDisposable
{
    private readonly WorkerOptions _options = services.Options;
    private readonly AttemptReporter _reporter = new(services, assignment);
    private readonly AttemptMailbox _mailbox = new(services.Options.MaxPendingPoints, superseded =>
        File.Delete(superseded.Path)
    );
    private readonly CancellationTokenSource _kill = new();
    private readonly CancellationTokenSource _abandon = new();
    private readonly TaskCompletionSource _workerEnded = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Lock _lock = new();
    private readonly ILogger _logger = services.Logger;
    private WorkerChannel? _channel;
    private AttemptVerdict? _verdict;
    private volatile string _handOverReason = "";
    private bool _disposed;
    private WorkerMessage? _last;
    private IReadOnlyList<string> _logTail = [];

    public AttemptAssignment Assignment { get; } = assignment;

    /// <summary>Completes when the worker process has exited and the slot's device is free.</summary>
    public Task WorkerEnded => _workerEnded.Task;

    /// <summary>Runs the attempt to its end; never throws.</summary>
    public async Task RunAsync(Task deviceFree)
    {
        using var activity = SiloTelemetry.Activities.StartActivity("attempt");
        activity?.SetTag("oml.run", Assignment.Run.Value);
        activity?.SetTag("oml.attempt", Assignment.Attempt);
        string? scratch = null;
        AttemptOutcome outcome;
        try
        {
            var reports = ReportAsync();
            try
            {
                await deviceFree;
                // On a full disk, even creating a directory can fail.
                scratch = services.Directories.CreateScratch(
                    Assignment.Run.Value,
                    Assignment.Attempt
                );
                await RunWorkerAsync(scratch, reports);
            }
            catch (AccessRefusedException e)
            {
                SetVerdict(new AttemptVerdict(AttemptOutcome.InvalidInput, e.Message));
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                LogBroken(e, Assignment.Run, Assignment.Attempt);
                SetVerdict(
                    GetDiskFullVerdict(e)
                        ?? new AttemptVerdict(
                            e is InvalidInputException
                                ? AttemptOutcome.InvalidInput
                                : AttemptOutcome.Error,
                            $"{e.GetType().Name}: {e.Message}"
                        )
                );
            }
            catch (OperationCanceledException)
            {
                SetVerdict(AttemptVerdict.SiloLeft);
            }
            _mailbox.Complete();
            _workerEnded.TrySetResult();
            outcome = await DeliverAsync(reports);
        }
        catch (Exception e)
        {
            // The slot stops reporting this attempt, so the run sees a lost lease.
            LogUndelivered(e, Assignment.Run, Assignment.Attempt);
            outcome = AttemptOutcome.LeaseLost;
        }
        finally
        {
            _workerEnded.TrySetResult();
            if (scratch is not null)
                DeleteScratch(scratch);
        }
        activity?.SetTag("oml.outcome", outcome.ToString());
        SiloTelemetry.Attempts.Add(
            1,
            new KeyValuePair<string, object?>("outcome", outcome.ToString())
        );
        LogEnded(Assignment.Run, Assignment.Attempt, slot, outcome);
    }

    /// <summary>Asks the worker to stop, and kills it when it does not.</summary>
    public void RequestStop(AttemptVerdict verdict)
    {
        if (!SendSoon(new StopTraining()))
        {
            Kill(verdict);
            return;
        }
        SetVerdict(verdict);
        lock (_lock)
        {
            if (!_disposed)
                _kill.CancelAfter(TimeSpan.FromSeconds(_options.StopTimeoutSeconds));
        }
    }

    /// <summary>Asks the worker for a checkpoint and to stop.</summary>
    /// <param name="reason">The user-facing reason, used if the worker has not started.</param>
    public void RequestHandOver(string reason)
    {
        if (!SendSoon(new HandOverTraining()))
            Kill(new AttemptVerdict(AttemptOutcome.HandedOver, reason));
    }

    /// <summary>Kills the worker now.</summary>
    public void Kill(AttemptVerdict verdict)
    {
        SetVerdict(verdict);
        Cancel(_kill);
    }

    /// <summary>Kills the worker and discards unreported messages.</summary>
    public void Abandon(AttemptVerdict verdict)
    {
        Kill(verdict);
        Cancel(_abandon);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _disposed = true;
            _kill.Dispose();
            _abandon.Dispose();
        }
    }

    private async Task<AttemptDirective> ReportAsync()
    {
        try
        {
            return await _reporter.PumpAsync(_mailbox, ApplyDirective, _abandon.Token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            LogBroken(e, Assignment.Run, Assignment.Attempt);
            Kill(
                GetDiskFullVerdict(e)
                    ?? new AttemptVerdict(
                        AttemptOutcome.Error,
                        $"The worker's reports could not be delivered: {e.GetType().Name}: {e.Message}"
                    )
            );
            return AttemptDirective.Continue;
        }
    }

    private async Task<AttemptOutcome> DeliverAsync(Task<AttemptDirective> reports)
    {
        if (await reports == AttemptDirective.Stale || _verdict is { MustReport: false })
            return AttemptOutcome.LeaseLost;
        if (_last is WorkerCompleted { Outcome: TrainingOutcome { HandedOver: false } outcome })
        {
            if (await CheckAsync(outcome) is { } rejected)
                return await EndAsync(rejected);
            AttemptDirective directive;
            try
            {
                directive = await _reporter.CompleteAsync(outcome, _abandon.Token);
            }
            catch (Exception e) when (GetDiskFullVerdict(e) is { } full)
            {
                return await EndAsync(full);
            }
            if (directive == AttemptDirective.Continue)
                return AttemptOutcome.Succeeded;
            if (directive == AttemptDirective.Stale)
                return AttemptOutcome.LeaseLost;
            SetVerdict(AttemptVerdict.Cancelled);
        }
        return await EndAsync(_verdict ?? GetVerdict(_last));
    }

    // A full disk is local to this silo, so the attempt is handed over instead of failing.
    private AttemptVerdict? GetDiskFullVerdict(Exception error) =>
        services.Disks.RecordDiskFull(error)
            ? new AttemptVerdict(AttemptOutcome.HandedOver, services.Disks.Problem ?? error.Message)
            : null;

    private async Task<AttemptOutcome> EndAsync(AttemptVerdict end)
    {
        // A worker that exits while the disk is full most likely failed for that reason.
        if (
            end.Outcome is AttemptOutcome.Error or AttemptOutcome.Crashed
            && services.Disks.Problem is { } problem
        )
            end = new AttemptVerdict(AttemptOutcome.HandedOver, $"{problem}. {end.Error}");
        if (services.Devices is { } devices)
            end = await devices.ReviewAsync(device, end, _abandon.Token);
        await _reporter.EndAsync(end.Outcome, end.Error, _logTail, _abandon.Token);
        return end.Outcome;
    }

    /// <summary>Verifies the model. Returns a verdict if it must not be registered, otherwise null.</summary>
    private async Task<AttemptVerdict?> CheckAsync(TrainingOutcome outcome)
    {
        try
        {
            await services.ModelCheck.VerifyAsync(outcome, _abandon.Token);
            return null;
        }
        catch (InvalidInputException e)
        {
            return new AttemptVerdict(AttemptOutcome.InvalidInput, e.Message);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            LogBroken(e, Assignment.Run, Assignment.Attempt);
            return new AttemptVerdict(
                AttemptOutcome.Error,
                $"The trained model could not be checked: {e.GetType().Name}: {e.Message}"
            );
        }
    }

    private AttemptVerdict GetVerdict(WorkerMessage? last) =>
        last switch
        {
            WorkerCompleted => new AttemptVerdict(
                AttemptOutcome.HandedOver,
                services.Disks.Problem ?? _handOverReason
            ),
            WorkerFailed failed => GetVerdict(failed),
            _ => new AttemptVerdict(
                AttemptOutcome.Crashed,
                "The worker process ended without a result."
            ),
        };

    private AttemptVerdict GetVerdict(WorkerFailed failed)
    {
        if (failed.Kind is WorkerFailureKind.DiskFull)
            services.Disks.RecordDiskFull(failed.Message);
        return AttemptVerdict.Of(failed);
    }

    private void ApplyDirective(AttemptDirective directive)
    {
        if (directive == AttemptDirective.Stale)
            Kill(AttemptVerdict.Stale);
        else
            RequestStop(AttemptVerdict.Cancelled);
    }

    private void SetVerdict(AttemptVerdict verdict)
    {
        lock (_lock)
            _verdict ??= verdict;
    }

    private void Cancel(CancellationTokenSource source)
    {
        lock (_lock)
        {
            if (!_disposed)
                source.Cancel();
        }
    }

    private void DeleteScratch(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The silo's next start removes what is left.
            LogScratchLeft(path, e.Message);
        }
    }

    private bool SendSoon(WorkerMessage message)
    {
        WorkerChannel? channel;
        lock (_lock)
            channel = _channel;
        if (channel is null)
            return false;
        _ = SendAsync(channel, message);
        return true;
    }

    private async Task SendAsync(WorkerChannel channel, WorkerMessage message)
    {
        try
        {
            await channel.SendAsync(message, _kill.Token);
        }
        catch (Exception e)
            when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            LogUnsent(message.GetType().Name, Assignment.Run, Assignment.Attempt, e.Message);
        }
    }
}
