using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Owns the cluster-wide task queue and the slot leases.</summary>
/// <remarks>
/// Tasks and the pool call each other, so to avoid deadlocks a request to the pool never awaits a task or a slot: it updates the queue
/// and leases, waits until they are persisted, and returns. Tasks and slots are called from a background loop
/// (<see cref="RequestDispatch"/>), and only after the relevant lease has been persisted. Each request makes its change before its
/// first await, so requests can interleave and share a write.
/// </remarks>
[GrainType("training-pool")]
[Immovable]
[Reentrant]
internal sealed partial class WorkPoolGrain(
    [PersistentState("training-pool", GrainStorageNames.Default)]
        IPersistentState<WorkPoolState> storage,
    [PersistentState("training-pool-backlog", GrainStorageNames.Default)]
        IPersistentState<QueueBacklog> backlog,
    ICatalog catalog,
    IProjects projects,
    KeyRing keys,
    WorkCalls calls,
    IOptions<TrainingPoolOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<WorkPoolGrain> logger,
    IEventLog? events = null
) : Grain, ITrainingPoolGrain, IWorkPool, ISlotSharing, IDisposable
{
    private static readonly TimeSpan LeaseCheckPeriod = TimeSpan.FromSeconds(1);

    // After a task fails to start, its slot gets no other task for this long.
    private static readonly TimeSpan StartRetryDelay = TimeSpan.FromSeconds(3);

    private readonly DurableState<WorkPoolState> _state = new(storage, context, logger);
    private readonly DurableState<QueueBacklog> _backlog = new(backlog, context, logger);
    private readonly TrainingPoolOptions _options = options.Value;
    private readonly HashSet<string> _startingLeases = [];
    private readonly HashSet<WorkKey> _notifyingOfLoss = [];
    private readonly CancellationTokenSource _stopping = new();
    private CancellationToken _stopped;
    private SlotLeasing _leasing = null!;
    private long _savedRevision;
    private long _entriesWritten;
    private Task? _write;
    private bool _isDispatching;
    private bool _dispatchRequested;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        using var culture = InvariantCultureScope.Enter();

        await LoadProjectsAsync(cancellationToken);
        _stopped = _stopping.Token;
        var state = _state.Current;
        var now = time.GetUtcNow();
        _leasing = new SlotLeasing(
            new SlotLeasingRules(_options.LeaseExpiry, _options.IdleGrace),
            state.LastTicket,
            state.LastLease,
            state.Queue.Concat(_backlog.Current.Select(state.Backlog)),
            state.Leases,
            now
        )
        {
            Projects = projects,
            Usage = new SlotUsageMeter(state.Usage),
        };
        _writtenAt = now;
        _savedRevision = _leasing.Revision;
        _reconcileAt = now;
        PoolGauges.RecordSize(_leasing.Queue.Count, _leasing.Leases.Count);

        this.RegisterGrainTimer(
            OnTickAsync,
            new GrainTimerCreationOptions(LeaseCheckPeriod, LeaseCheckPeriod)
            {
                Interleave = true,
                KeepAlive = true,
            }
        );
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        // Reset the gauges; the next activation, possibly on another silo, reports them.
        PoolGauges.RecordSize(0, 0);
        PoolGauges.RecordDemand(_ => default);
        return _stopping.CancelAsync();
    }

    public void Dispose() => _stopping.Dispose();

    public async Task EnqueueAsync(PooledWork work, int? limit, CancellationToken cancellationToken)
    {
        if (!_leasing.Enqueue(work, limit ?? int.MaxValue))
            throw new OverloadedException(_leasing.FindRejection(work, limit!.Value)!);

        // Dispatch first: if a slot is free, one write persists both the task and its lease.
        RequestDispatch();
        await SaveAsync();
    }

    public async Task RemoveAsync(WorkKey work, CancellationToken cancellationToken)
    {
        _leasing.MeterUsage(time.GetUtcNow());
        var lease = _leasing.Remove(work);
        if (lease is not null)
            _stoppingUntil[work] = time.GetUtcNow() + _options.LeaseExpiry;

        await SaveAsync();
        if (lease is not null)
            _ = StopAsync(lease);
        RequestDispatch();
    }

    public async Task EndLeaseAsync(
        PooledWork work,
        int attempt,
        string leaseId,
        bool requeue,
        CancellationToken cancellationToken
    )
    {
        _leasing.MeterUsage(time.GetUtcNow());
        _leasing.End(work.Work, attempt, leaseId, requeue);
        // The queue limit applies only to new tasks: an accepted task is always requeued.
        if (requeue)
        {
            _leasing.Enqueue(work, int.MaxValue);
            await SaveAsync();
        }

        // The end of a finished task's lease is persisted with the slot's next report. If it is lost, the lease expires and the task declines a new one.
        RequestDispatch();
    }

    public Task<int?> GetPositionAsync(WorkKey work, CancellationToken cancellationToken) =>
        Task.FromResult(_leasing.Position(work));

    public Task ReportSlotsAsync(SiloSlotsReport report, CancellationToken cancellationToken)
    {
        SlotReports.Check(report);
        RecordLostLeases(_leasing.Observe(report, time.GetUtcNow()));

        // A silo sends one report at a time, so waiting for the write would delay the report that frees its next slot.
        RequestDispatch();
        _ = TrySaveAsync();
        return Task.CompletedTask;
    }

    private Task OnTickAsync(CancellationToken cancellationToken)
    {
        RequestDispatch();
        _ = TrySaveAsync();
        PoolGauges.RecordDemand(_leasing.Demand);
        _ = SaveUsageAsync();
        _ = ResumeRunsAsync();
        if (!_reconciling && time.GetUtcNow() >= _reconcileAt)
            _ = ReconcileAsync();
        return Task.CompletedTask;
    }

    /// <summary>Starts the dispatch loop, or requests another pass if it is running. At most one loop runs per activation.</summary>
    private void RequestDispatch()
    {
        _dispatchRequested = true;
        if (!_isDispatching)
            _ = DispatchLoopAsync();
    }

    private async Task DispatchLoopAsync()
    {
        _isDispatching = true;
        try
        {
            while (_dispatchRequested && !_stopped.IsCancellationRequested)
            {
                _dispatchRequested = false;

                RecordLostLeases(_leasing.Expire(time.GetUtcNow()));
                foreach (var lease in _leasing.Grant(time.GetUtcNow()))
                    LogGranted(lease.Work, lease.Slot, lease.LeaseId);

                if (FindUnstarted().Count + FindUnnotified().Count == 0)
                    continue;
                await SaveAsync();

                foreach (var lease in FindUnstarted())
                {
                    _startingLeases.Add(lease.LeaseId);
                    _ = StartAsync(lease);
                }

                foreach (var waiting in FindUnnotified())
                {
                    _notifyingOfLoss.Add(waiting.Work);
                    _ = NotifyLostAttemptAsync(waiting);
                }
            }
        }
        catch (UnavailableException error)
        {
            // The activation is ending; the next one resumes from the persisted state.
            LogSaveFailed(error);
        }
        finally
        {
            _isDispatching = false;
        }
    }

    private List<SlotLease> FindUnstarted() =>
        [
            .. _leasing.Leases.Where(lease =>
                lease.Attempt == 0 && !_startingLeases.Contains(lease.LeaseId)
            ),
        ];

    private List<QueuedWork> FindUnnotified() =>
        [.. _leasing.Interrupted.Where(waiting => !_notifyingOfLoss.Contains(waiting.Work))];

    /// <summary>Starts an attempt under a newly granted lease. Runs in the background, so failures are only logged.</summary>
    private async Task StartAsync(SlotLease lease)
    {
        try
        {
            await StartAttemptAsync(lease);
        }
        catch (Exception error)
        {
            // The next dispatch pass or reconciliation picks up anything left incomplete.
            LogStartFailed(error, lease.Work, lease.Slot);
        }
        finally
        {
            _startingLeases.Remove(lease.LeaseId);
            RequestDispatch();
        }
    }

    private async Task StartAttemptAsync(SlotLease lease)
    {
        var work = lease.Work;
        int attempt;
        try
        {
            attempt = await calls.StartAsync(lease, _stopped);
        }
        catch (Exception error)
        {
            await RevokeLeaseAsync(lease, error);
            return;
        }

        if (attempt == 0)
        {
            // The task ended or was cancelled while it was queued.
            if (_leasing.FindLease(work)?.LeaseId == lease.LeaseId)
                _leasing.Remove(work);
            await SaveAsync();
            return;
        }

        if (!_leasing.Begin(lease.LeaseId, work, attempt))
        {
            await EndAttemptAsLostAsync(
                work,
                attempt,
                "the compute slot's lease was lost before the attempt started"
            );
            return;
        }

        await SaveAsync();
        LogStarted(work, attempt, lease.Slot);
    }

    private async Task RevokeLeaseAsync(SlotLease lease, Exception error)
    {
        LogStartFailed(error, lease.Work, lease.Slot);
        var retryAt = time.GetUtcNow() + StartRetryDelay;
        _leasing.RevokeUnstartedLease(
            lease.LeaseId,
            lease.Work,
            $"the attempt could not be started on {lease.Slot}: {error.Message}",
            retryAt
        );
        // A run that its slot rejects has ended the lease itself, so there was nothing to take back.
        _leasing.BackOff(lease, retryAt);
        await SaveAsync();
    }

    private async Task NotifyLostAttemptAsync(QueuedWork waiting)
    {
        try
        {
            await EndAttemptAsLostAsync(waiting.Work, waiting.LostAttempt, waiting.LostReason);
            _leasing.AcknowledgeLoss(waiting.Work, waiting.LostAttempt);
            await SaveAsync();
            _notifyingOfLoss.Remove(waiting.Work);
            RequestDispatch();
        }
        catch (Exception error)
        {
            // Leave the retry to the next tick, to avoid a busy loop.
            LogNotifyFailed(error, waiting.Work, waiting.LostAttempt);
            _notifyingOfLoss.Remove(waiting.Work);
        }
    }

    private async Task StopAsync(SlotLease lease)
    {
        try
        {
            await calls.StopAsync(lease, _stopped);
        }
        catch (Exception error)
        {
            // Best effort: the attempt's next report receives Stale or Cancel, which also stops it.
            LogStopFailed(error, lease.Work, lease.Slot);
        }
    }

    /// <summary>Waits until all changes so far are persisted. Concurrent callers share one write.</summary>
    private async Task SaveAsync()
    {
        var targetRevision = _leasing.Revision;
        while (_savedRevision < targetRevision)
        {
            if (_write is null or { IsCompleted: true })
                _write = WriteAsync();
            await _write;
        }
    }

    /// <summary>Persists changes that no request waits for.</summary>
    private async Task TrySaveAsync()
    {
        try
        {
            await SaveAsync();
        }
        catch (UnavailableException error)
        {
            LogSaveFailed(error);
        }
    }

    private async Task WriteAsync()
    {
        var revision = _leasing.Revision;
        var (unchanged, others) = _backlog.Current.Split(_leasing.Queue);
        _entriesWritten += others.Count;
        var copy = QueueBacklog.IsDue(_entriesWritten, _leasing.Queue.Count)
            ? new QueueBacklog { Queue = [.. _leasing.Queue] }
            : null;

        _writtenAt = time.GetUtcNow();
        await _state.CommitAsync(
            new WorkPoolState
            {
                LastTicket = _leasing.LastTicket,
                LastLease = _leasing.LastLease,
                Queue = others,
                Backlog = unchanged,
                Leases = [.. _leasing.Leases],
                Usage = [.. _leasing.Usage.Entries],
            }
        );
        _savedRevision = revision;
        PoolGauges.RecordSize(_leasing.Queue.Count, _leasing.Leases.Count);

        if (copy is not null)
        {
            await _backlog.CommitAsync(copy);
            _entriesWritten = 0;
        }
    }

    private void RecordLostLeases(IReadOnlyList<LostLease> lost)
    {
        // Adding 0 publishes the counter, so that the first loss shows as an increase.
        GrainTelemetry.LeasesLost.Add(lost.Count);
        foreach (var (lease, reason) in lost)
            LogLeaseLost(lease.Work, lease.Attempt, lease.Slot, reason);
    }

    private Task EndAttemptAsLostAsync(WorkKey work, int attempt, string reason)
    {
        var end = new AttemptEnd
        {
            Attempt = attempt,
            Outcome = AttemptOutcome.LeaseLost,
            Error = reason,
        };
        return calls.EndAttemptAsync(work, end, _stopped);
    }
}
