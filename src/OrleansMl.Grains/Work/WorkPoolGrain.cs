using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Placement;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Training;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

/// <summary>
/// The queue and the leases of all work. Work calls the pool and the pool calls work, so no request of the pool ever waits for work or a
/// slot: a request changes the ledger, waits until that is durable, and answers. Work and slots are called from tasks of the activation
/// that belong to no request (<see cref="Kick"/>), and only after the lease that they act on was written.
/// </summary>
[GrainType("training-pool")]
[Immovable]
internal sealed partial class WorkPoolGrain(
    [PersistentState("training-pool", GrainStorageNames.Default)]
        IPersistentState<WorkPoolState> storage,
    ICatalog catalog,
    IOptions<TrainingPoolOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<WorkPoolGrain> logger
) : Grain, ITrainingPoolGrain, ITrainingPoolLeases, IWorkPool, IDisposable
{
    private readonly DurableState<WorkPoolState> _state = new(storage, context, logger);
    private readonly TrainingPoolOptions _options = options.Value;
    private readonly HashSet<string> _starting = [];
    private readonly HashSet<WorkKey> _telling = [];
    private readonly CancellationTokenSource _stopping = new();
    private CancellationToken _stopped;
    private SlotLeasing _leasing = null!;
    private long _savedRevision;
    private Task? _write;
    private bool _pumping;
    private bool _again;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _stopped = _stopping.Token;
        var state = _state.Current;
        var now = time.GetUtcNow();
        _leasing = new SlotLeasing(
            new SlotLeasingRules(_options.LeaseExpiry, _options.IdleGrace),
            state.LastTicket,
            state.LastLease,
            state.Queue.Concat(state.WorkQueue),
            state.Leases.Concat(state.WorkLeases),
            now
        );
        _savedRevision = _leasing.Revision;
        _reconcileAt = now;
        Measure(_leasing.Queue.Count, _leasing.Leases.Count);
        this.RegisterGrainTimer(
            Tick,
            new GrainTimerCreationOptions(_options.CheckPeriod, _options.CheckPeriod)
            {
                Interleave = true,
                KeepAlive = true,
            }
        );
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    )
    {
        // From here on another silo tells of them.
        Measure(0, 0);
        return _stopping.CancelAsync();
    }

    public void Dispose() => _stopping.Dispose();

    public Task EnqueueAsync(
        TrainingRunId run,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    ) => EnqueueAsync(Pooled(run, accelerator, requiredLabels), null, cancellationToken);

    public async Task EnqueueAsync(PooledWork work, int? limit, CancellationToken cancellationToken)
    {
        limit = work.Work.IsRun ? _options.QueueLimit : limit;
        if (!_leasing.Enqueue(work, limit ?? int.MaxValue))
            throw new OverloadedException(
                $"The queue is full: '{work.Work.Id}' was rejected because {_leasing.CountWaiting(work.Work.Type)} tasks of the same type are waiting (limit: {limit}); submit it again later."
            );
        await SaveAsync();
        Kick();
    }

    public Task RemoveAsync(TrainingRunId run, CancellationToken cancellationToken) =>
        RemoveAsync(WorkKey.Of(run), cancellationToken);

    public async Task RemoveAsync(WorkKey work, CancellationToken cancellationToken)
    {
        var lease = _leasing.Remove(work);
        await SaveAsync();
        if (lease is not null && (lease.Attempt > 0 || !work.IsRun))
            _ = StopAsync(lease);
        Kick();
    }

    public Task EndLeaseAsync(
        TrainingRunId run,
        int attempt,
        bool requeue,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    ) =>
        EndLeaseAsync(
            Pooled(run, accelerator, requiredLabels),
            attempt,
            "",
            requeue,
            cancellationToken
        );

    public async Task EndLeaseAsync(
        PooledWork work,
        int attempt,
        string leaseId,
        bool requeue,
        CancellationToken cancellationToken
    )
    {
        _leasing.End(work.Work, attempt, leaseId, requeue);
        // What was accepted once is never refused: the limit is for new work.
        if (requeue)
            _leasing.Enqueue(work, int.MaxValue);
        await SaveAsync();
        Kick();
    }

    public Task<int?> GetPositionAsync(TrainingRunId run, CancellationToken cancellationToken) =>
        GetPositionAsync(WorkKey.Of(run), cancellationToken);

    public Task<int?> GetPositionAsync(WorkKey work, CancellationToken cancellationToken) =>
        Task.FromResult(_leasing.Position(work));

    public async Task ReportSlotsAsync(SiloSlotsReport report, CancellationToken cancellationToken)
    {
        SlotReports.Check(report);
        LogLost(_leasing.Observe(report, time.GetUtcNow()));
        await SaveAsync();
        Kick();
    }

    public Task<TrainingPoolSnapshot> GetAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            new TrainingPoolSnapshot
            {
                Slots = _leasing.Slots(time.GetUtcNow()),
                Queue =
                [
                    .. _leasing
                        .Queue.Where(waiting => waiting.Work.IsRun)
                        .Select(waiting => new TrainingRunId(waiting.Work.Id)),
                ],
                QueueLimit = _options.QueueLimit,
                WorkSlots = _leasing.WorkSlots(time.GetUtcNow()),
            }
        );

    private Task Tick(CancellationToken cancellationToken)
    {
        Kick();
        if (!_reconciling && time.GetUtcNow() >= _reconcileAt)
            _ = ReconcileAsync();
        return Task.CompletedTask;
    }

    /// <summary>Looks for work until there is none: one such task at a time, on the activation's scheduler.</summary>
    private void Kick()
    {
        _again = true;
        if (!_pumping)
            _ = PumpAsync();
    }

    private async Task PumpAsync()
    {
        _pumping = true;
        try
        {
            while (_again && !_stopped.IsCancellationRequested)
            {
                _again = false;
                LogLost(_leasing.Expire(time.GetUtcNow()));
                foreach (var lease in _leasing.Grant(time.GetUtcNow()))
                    LogGranted(lease.Work, lease.Slot, lease.LeaseId);
                await SaveAsync();
                foreach (var lease in _leasing.Leases.ToList())
                {
                    if (lease.Attempt == 0 && _starting.Add(lease.LeaseId))
                        _ = StartAsync(lease);
                }
                foreach (var waiting in _leasing.Queue.ToList())
                {
                    if (waiting.LostAttempt > 0 && _telling.Add(waiting.Work))
                        _ = TellLostAsync(waiting);
                }
            }
        }
        catch (UnavailableException error)
        {
            // The activation ends; the next one goes on from what was written.
            LogSaveFailed(error);
        }
        finally
        {
            _pumping = false;
        }
    }

    private async Task StartAsync(SlotLease lease)
    {
        var work = lease.Work;
        try
        {
            int attempt;
            AttemptAssignment? assignment = null;
            try
            {
                if (work.IsRun)
                {
                    assignment = await Run(work)
                        .BeginAttemptAsync(lease.Slot, lease.LeaseId, _stopped);
                    attempt = assignment?.Attempt ?? 0;
                }
                else
                    attempt = await Silo(lease)
                        .StartAsync(
                            work,
                            [lease.Slot, .. lease.MoreSlots],
                            lease.LeaseId,
                            _stopped
                        );
            }
            catch (Exception error)
            {
                await TakeBackAsync(lease, error);
                return;
            }
            if (attempt == 0)
            {
                // It ended, or was cancelled, while it waited.
                if (_leasing.FindLease(work)?.LeaseId == lease.LeaseId)
                    _leasing.Remove(work);
                await SaveAsync();
                return;
            }
            if (!_leasing.Begin(lease.LeaseId, work, attempt))
            {
                await LoseAsync(work, attempt, "the lease was lost before the attempt started");
                return;
            }
            await SaveAsync();
            if (assignment is null)
                return;
            try
            {
                await Slot(lease).StartAsync(assignment, _stopped);
                LogStarted(work, attempt, lease.Slot);
            }
            catch (Exception error)
            {
                await TakeBackAsync(lease, error);
            }
        }
        catch (Exception error)
        {
            // What is left undone is found by the next look or the reconciliation.
            LogStartFailed(error, work, lease.Slot);
        }
        finally
        {
            _starting.Remove(lease.LeaseId);
            Kick();
        }
    }

    private async Task TakeBackAsync(SlotLease lease, Exception error)
    {
        LogStartFailed(error, lease.Work, lease.Slot);
        _leasing.TakeBack(
            lease.LeaseId,
            lease.Work,
            $"the attempt could not be started on {lease.Slot}: {error.Message}",
            time.GetUtcNow() + _options.StartRetryDelay
        );
        await SaveAsync();
    }

    private async Task TellLostAsync(QueuedWork waiting)
    {
        try
        {
            await LoseAsync(waiting.Work, waiting.LostAttempt, waiting.LostReason);
            _leasing.AcknowledgeLoss(waiting.Work, waiting.LostAttempt);
            await SaveAsync();
            _telling.Remove(waiting.Work);
            Kick();
        }
        catch (Exception error)
        {
            // Not kicked: the next tick tells it again.
            LogTellFailed(error, waiting.Work, waiting.LostAttempt);
            _telling.Remove(waiting.Work);
        }
    }

    private async Task StopAsync(SlotLease lease)
    {
        try
        {
            if (lease.Work.IsRun)
                await Slot(lease)
                    .StopAsync(new TrainingRunId(lease.Work.Id), lease.Attempt, _stopped);
            else
                await Silo(lease).StopAsync(lease.Work, _stopped);
        }
        catch (Exception error)
        {
            // Its next report is answered with Stale or Cancel, which stops it too.
            LogStopFailed(error, lease.Work, lease.Slot);
        }
    }

    /// <summary>Returns once everything done up to now is durable; writes that meet are made as one.</summary>
    private async Task SaveAsync()
    {
        var wanted = _leasing.Revision;
        while (_savedRevision < wanted)
        {
            if (_write is null or { IsCompleted: true })
                _write = WriteAsync();
            await _write;
        }
    }

    private async Task WriteAsync()
    {
        var revision = _leasing.Revision;
        await _state.CommitAsync(
            new WorkPoolState
            {
                LastTicket = _leasing.LastTicket,
                LastLease = _leasing.LastLease,
                Queue = [.. _leasing.Queue.Where(waiting => waiting.Work.IsRun)],
                Leases = [.. _leasing.Leases.Where(lease => lease.Work.IsRun)],
                WorkQueue = [.. _leasing.Queue.Where(waiting => !waiting.Work.IsRun)],
                WorkLeases = [.. _leasing.Leases.Where(lease => !lease.Work.IsRun)],
            }
        );
        _savedRevision = revision;
        Measure(_leasing.Queue.Count, _leasing.Leases.Count);
    }

    private static void Measure(int queue, int leases)
    {
        GrainTelemetry.Queue.Record(queue);
        GrainTelemetry.Leases.Record(leases);
    }

    private void LogLost(IReadOnlyList<LostLease> lost)
    {
        foreach (var (lease, reason) in lost)
        {
            GrainTelemetry.LeasesLost.Add(1);
            LogLeaseLost(lease.Work, lease.Attempt, lease.Slot, reason);
        }
    }

    private Task LoseAsync(WorkKey work, int attempt, string reason)
    {
        var end = new AttemptEnd
        {
            Attempt = attempt,
            Outcome = AttemptOutcome.LeaseLost,
            Error = reason,
        };
        return work.IsRun
            ? Run(work).EndAttemptAsync(end, _stopped)
            : Item(work).EndAttemptAsync(end, _stopped);
    }

    private ITrainingRunGrain Run(WorkKey work) =>
        GrainFactory.GetGrain<ITrainingRunGrain>(work.Id);

    private ITrainingRunRepair Repair(WorkKey work) =>
        GrainFactory.GetGrain<ITrainingRunRepair>(work.Id);

    private IWorkItem Item(WorkKey work) =>
        GrainFactory.GetGrain<IWorkItem>(GrainId.Create(work.Type, work.Id));

    private IComputeSlotGrain Slot(SlotLease lease) =>
        GrainFactory.GetGrain<IComputeSlotGrain>(lease.Slot);

    private ISiloWorkGrain Silo(SlotLease lease) =>
        GrainFactory.GetGrain<ISiloWorkGrain>(lease.Silo);

    private static PooledWork Pooled(
        TrainingRunId run,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels
    ) =>
        new()
        {
            Work = WorkKey.Of(run),
            Accelerator = accelerator,
            RequiredLabels = requiredLabels,
        };
}
