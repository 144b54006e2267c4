using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Work;

/// <summary>
/// The pool's queue and leases. A slot never has two leases, and neither does a task; <see cref="SlotScheduler"/> decides the order.
/// The caller persists the queue, the leases and the usage, but not the silos' reports: after a restart, every lease has a full expiry
/// period in which to be renewed. Not thread-safe.
/// </summary>
public sealed partial class SlotLeasing
{
    private readonly SlotLeasingRules _rules;
    private readonly SortedDictionary<long, QueuedWork> _queue = [];
    private readonly Dictionary<WorkKey, long> _tickets = [];
    private readonly Dictionary<WorkKey, QueuedWork> _interrupted = [];

    // How many queued tasks request each pair of slot kinds. Slots of all other kinds are skipped.
    private readonly Dictionary<(string Accelerator, string? Or), int> _requests = [];
    private readonly HashSet<string> _leased = [];
    private readonly Dictionary<WorkKey, SlotLease> _leasesByWork = [];
    private readonly Dictionary<string, SlotLeaseTimes> _times = [];
    private readonly Dictionary<string, ReportedSilo> _silos = [];
    private readonly Dictionary<string, DateTimeOffset> _backoffUntil = [];

    // Slots not reported since their lease ended, whose known state is therefore stale.
    private readonly HashSet<string> _unseen = [];
    private readonly Dictionary<WorkKey, DateTimeOffset> _delayed = [];

    /// <summary>Restores from persisted state.</summary>
    public SlotLeasing(
        SlotLeasingRules rules,
        long lastTicket,
        long lastLease,
        IEnumerable<QueuedWork> queue,
        IEnumerable<SlotLease> leases,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(queue);
        ArgumentNullException.ThrowIfNull(leases);
        _rules = rules;
        LastTicket = lastTicket;
        LastLease = lastLease;
        foreach (var lease in leases)
            AddLease(lease, now);
        foreach (var waiting in queue)
            AddToQueue(waiting);
    }

    /// <summary>The last ticket issued. Must be persisted.</summary>
    public long LastTicket { get; private set; }

    /// <summary>The last lease number issued. Must be persisted.</summary>
    public long LastLease { get; private set; }

    /// <summary>The waiting tasks in arrival order. Must be persisted.</summary>
    public IReadOnlyCollection<QueuedWork> Queue => _queue.Values;

    /// <summary>The queued tasks that have not been notified of their lost attempt yet.</summary>
    public IReadOnlyCollection<QueuedWork> Interrupted => _interrupted.Values;

    /// <summary>The active leases. Must be persisted.</summary>
    public IReadOnlyCollection<SlotLease> Leases => _leasesByWork.Values;

    /// <summary>Increases with each change to persistent state.</summary>
    public long Revision { get; private set; }

    /// <summary>Checks whether the task is queued or holds a lease.</summary>
    public bool Knows(WorkKey work) =>
        _tickets.ContainsKey(work) || _leasesByWork.ContainsKey(work);

    public SlotLease? FindLease(WorkKey work) => _leasesByWork.GetValueOrDefault(work);

    /// <summary>Returns the task's position among its project's tasks of the same type, where 1 is next; null if it is not queued.</summary>
    public int? Position(WorkKey work)
    {
        if (!_tickets.TryGetValue(work, out var ticket))
            return null;
        var priority = _queue[ticket].Priority;
        var project = Projects.OwnerOf(work.Id);
        return _queue.Values.Count(other =>
            other.Work.Type == work.Type
            && (other.Priority > priority || (other.Priority == priority && other.Ticket <= ticket))
            && Projects.OwnerOf(other.Work.Id) == project
        );
    }

    /// <summary>Appends a task to the queue. A task that is already queued or leased keeps its place.</summary>
    /// <param name="work">The task.</param>
    /// <param name="limit">Its project's maximum of queued tasks of this type; <see cref="int.MaxValue"/> for a task that was accepted earlier.</param>
    /// <returns>False if the task is rejected; see <see cref="FindRejection"/>.</returns>
    public bool Enqueue(PooledWork work, int limit)
    {
        ArgumentNullException.ThrowIfNull(work);
        if (work.AvoidedSlots is { Count: > 0 } && _tickets.TryGetValue(work.Work, out var ticket))
            AddToQueue(_queue[ticket] with { AvoidedSlots = work.AvoidedSlots });
        if (Knows(work.Work))
            return true;
        if (FindRejection(work, limit) is not null)
            return false;

        AddToQueue(new QueuedWork(work, ++LastTicket));
        return true;
    }

    /// <summary>Takes work out of the queue and ends its lease, which is returned.</summary>
    public SlotLease? Remove(WorkKey work)
    {
        if (_tickets.TryGetValue(work, out var ticket))
            TakeFromQueue(_queue[ticket]);
        _delayed.Remove(work);
        Resume(work);
        if (!_leasesByWork.TryGetValue(work, out var lease))
            return null;
        DropLease(lease);
        return lease;
    }

    /// <summary>Releases the lease of a finished attempt and optionally requeues the task at its original position.</summary>
    /// <param name="leaseId">Identifies the lease if the attempt may have ended before its number was recorded.</param>
    public void End(WorkKey work, int attempt, string? leaseId, bool requeue)
    {
        if (
            _leasesByWork.TryGetValue(work, out var lease)
            && (lease.Attempt == attempt || lease.LeaseId == leaseId)
        )
        {
            DropLease(lease);
            if (requeue)
                AddToQueue(Waiting(lease, 0, ""));
        }
        else if (_tickets.TryGetValue(work, out var ticket))
        {
            var waiting = _queue[ticket];
            if (!requeue)
                TakeFromQueue(waiting);
            else if (waiting.LostAttempt > 0 && waiting.LostAttempt <= attempt)
                AddToQueue(waiting with { LostAttempt = 0, LostReason = "" });
        }
    }

    /// <summary>Records that the task was notified of a lost attempt.</summary>
    public void AcknowledgeLoss(WorkKey work, int attempt)
    {
        if (_tickets.TryGetValue(work, out var ticket) && _queue[ticket].LostAttempt == attempt)
            AddToQueue(_queue[ticket] with { LostAttempt = 0, LostReason = "" });
    }

    /// <summary>Processes a silo's report: renews the leases in use, and returns lost leases after requeuing their tasks.</summary>
    public IReadOnlyList<LostLease> Observe(SiloSlotsReport report, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(report);
        if (
            _silos.TryGetValue(report.Silo, out var known)
            && known.Report.Incarnation > report.Incarnation
        )
            return [];
        MeterUsage(now);
        _silos[report.Silo] = new ReportedSilo(report, now);
        _unseen.RemoveWhere(slot => slot.StartsWith($"{report.Silo}/", StringComparison.Ordinal));
        List<LostLease> lost = [];
        var slots = AllSlots(report).ToDictionary(s => s.Slot);
        foreach (var lease in _leasesByWork.Values.Where(l => l.Silo == report.Silo).ToList())
        {
            if (lease.Incarnation != report.Incarnation)
            {
                if (lease.Incarnation < report.Incarnation)
                    lost.Add(
                        new LostLease(lease, $"silo {lease.Silo} restarted during the attempt")
                    );
                continue;
            }
            var times = _times[lease.LeaseId];
            var slot = slots.GetValueOrDefault(lease.Slot);
            var holder = slot is null ? null : WorkKey.Of(slot);
            if (holder == lease.Work && (slot!.Attempt == lease.Attempt || lease.Attempt == 0))
                _times[lease.LeaseId] = times with { RenewedAt = now };
            else if (now - times.GrantedAt >= _rules.IdleGrace)
                lost.Add(
                    new LostLease(
                        lease,
                        holder is { } other
                            ? $"slot {lease.Slot} is now running {other} attempt {slot!.Attempt}"
                            : $"slot {lease.Slot} is no longer running the attempt"
                    )
                );
        }
        foreach (var loss in lost)
            Lose(loss);
        return lost;
    }

    /// <summary>Expires leases that were not renewed in time and requeues their tasks.</summary>
    public IReadOnlyList<LostLease> Expire(DateTimeOffset now)
    {
        MeterUsage(now);
        var lost = _leasesByWork
            .Values.Where(lease => now - _times[lease.LeaseId].RenewedAt >= _rules.Expiry)
            .Select(lease => new LostLease(
                lease,
                $"silo {lease.Silo} did not renew the lease of {lease.Slot} for {_rules.Expiry.TotalSeconds:0.###} s"
            ))
            .ToList();
        foreach (var loss in lost)
            Lose(loss);
        foreach (
            var silo in _silos.Where(s => now - s.Value.ReportedAt >= 10 * _rules.Expiry).ToList()
        )
        {
            _silos.Remove(silo.Key);
            _unseen.RemoveWhere(slot => slot.StartsWith($"{silo.Key}/", StringComparison.Ordinal));
        }
        foreach (var cooled in _backoffUntil.Where(c => c.Value <= now).ToList())
            _backoffUntil.Remove(cooled.Key);
        foreach (var delayed in _delayed.Where(d => d.Value <= now).ToList())
            _delayed.Remove(delayed.Key);
        return lost;
    }

    /// <summary>Leases free slots to queued tasks. GPU slots are offered first, so a task that requests <c>auto</c> gets one if it can.</summary>
    public IReadOnlyList<SlotLease> Grant(DateTimeOffset now)
    {
        MeterUsage(now);
        List<string> requested =
        [
            .. _requests
                .Keys.SelectMany(request => Accelerators.KindsFor(request.Accelerator, request.Or))
                .Distinct(),
        ];
        var candidates = LiveSlots(now, requested).Where(slot => slot.Problem is null).ToList();
        if (!candidates.Exists(slot => IsFree(slot.Slot, now)))
            return [];

        var usable = Sort(candidates);
        var kinds = usable
            .Where(slot => IsFree(slot.Slot, now))
            .GroupBy(slot => slot.Kind)
            .OrderBy(kind => Accelerators.Preference(kind.Key))
            .Select(kind => kind.ToList());
        var ready = Queue.Where(work => IsReady(work, now));

        List<SlotLease> granted = [];
        foreach (var free in kinds)
        {
            while (
                free.Count > 0
                && new SlotScheduler(usable, Leases, CountSlots(), Usage).FindNext(ready, free)
                    is var (work, slots)
            )
            {
                free.RemoveAll(slots.Contains);
                granted.Add(Lease(work, slots, now));
            }
        }
        return granted;
    }

    /// <summary>Records the attempt started under a lease. Returns false if the lease has ended.</summary>
    public bool Begin(string leaseId, WorkKey work, int attempt)
    {
        if (!_leasesByWork.TryGetValue(work, out var lease) || lease.LeaseId != leaseId)
            return false;
        if (lease.Attempt == attempt)
            return true;
        _leasesByWork[work] = lease with { Attempt = attempt };
        Revision++;
        return true;
    }

    /// <summary>Revokes a lease whose attempt failed to start and requeues the task. Neither the task nor the slots are scheduled before the given time.</summary>
    public void RevokeUnstartedLease(
        string leaseId,
        WorkKey work,
        string reason,
        DateTimeOffset until
    )
    {
        if (!_leasesByWork.TryGetValue(work, out var lease) || lease.LeaseId != leaseId)
            return;
        Lose(new LostLease(lease, reason));
        BackOff(lease, until);
    }

    /// <summary>Grants no new lease to a lease's task or on its slots until the given time. The lease may have ended already.</summary>
    public void BackOff(SlotLease lease, DateTimeOffset until)
    {
        ArgumentNullException.ThrowIfNull(lease);
        foreach (var slot in SlotsOf(lease))
            _backoffUntil[slot] = until;
        _delayed[lease.Work] = until;
    }

    /// <summary>Lists the compute slots of live silos and their holders, ordered by slot.</summary>
    public IReadOnlyList<SlotSnapshot> Slots(DateTimeOffset now)
    {
        var holders = _leasesByWork
            .Values.SelectMany(lease => SlotsOf(lease).Select(slot => (slot, lease)))
            .ToDictionary(held => held.slot, held => held.lease);
        var slots =
            from silo in _silos.Values
            where now - silo.ReportedAt < _rules.Expiry
            from slot in ComputeSlots(silo.Report)
            let lease = holders.GetValueOrDefault(slot.Slot)
            let holder = lease?.Work ?? WorkKey.Of(slot)
            select new SlotSnapshot
            {
                Slot = slot.Slot,
                Accelerator = slot.Accelerator,
                Work = holder?.ToString(),
                Attempt = lease?.Attempt ?? slot.Attempt,
                Draining = silo.Report.Draining,
                Problem = slot.Problem ?? silo.Report.Problem,
                SecondsSinceHeartbeat = (now - silo.ReportedAt).TotalSeconds,
            };
        return [.. slots.OrderBy(slot => slot.Slot, StringComparer.Ordinal)];
    }

    /// <summary>Counts the dedicated slots of each task kind on live silos.</summary>
    public IReadOnlyDictionary<string, int> WorkSlots(DateTimeOffset now) =>
        _silos
            .Values.Where(silo => now - silo.ReportedAt < _rules.Expiry)
            .SelectMany(silo => silo.Report.WorkSlots)
            .CountBy(slot => slot.Accelerator)
            .ToDictionary();

    private SlotLease Lease(QueuedWork work, List<LiveSlot> slots, DateTimeOffset now)
    {
        TakeFromQueue(work);
        var lease = new SlotLease(work)
        {
            LeaseId = $"lease-{++LastLease}",
            Slot = slots[0].Id,
            MoreSlots = [.. slots.Skip(1).Select(slot => slot.Id)],
            Silo = slots[0].Silo.Silo,
            Incarnation = slots[0].Silo.Incarnation,
        };
        AddLease(lease, now);
        Usage.RecordLease(
            Projects.OwnerOf(work.Work.Id),
            Accelerators.OfSlot(lease.Slot),
            LastLease
        );
        return lease;
    }

    // A task that has not been notified of its lost attempt yet would reject a new one.
    private bool IsReady(QueuedWork work, DateTimeOffset now) =>
        work.LostAttempt == 0
        && !_suspended.ContainsKey(work.Work)
        && !(_delayed.TryGetValue(work.Work, out var until) && until > now);

    /// <summary>Returns the slots of some kinds, or of all kinds if null, on the silos whose reports have not expired.</summary>
    private IEnumerable<LiveSlot> LiveSlots(DateTimeOffset now, IReadOnlyList<string>? kinds)
    {
        foreach (var silo in _silos.Values.Where(silo => now - silo.ReportedAt < _rules.Expiry))
        {
            foreach (var kind in kinds ?? [.. silo.Slots.Select(slots => slots.Key)])
            {
                foreach (var slot in silo.Slots[kind])
                    yield return slot;
            }
        }
    }

    private static List<LiveSlot> Sort(IEnumerable<LiveSlot> slots) =>
        [.. slots.OrderBy(slot => slot.Id, StringComparer.Ordinal)];

    private bool IsFree(SlotReport slot, DateTimeOffset now) =>
        WorkKey.Of(slot) is null
        && !_leased.Contains(slot.Slot)
        && !_unseen.Contains(slot.Slot)
        && !(_backoffUntil.TryGetValue(slot.Slot, out var until) && until > now);

    private static IEnumerable<SlotReport> ComputeSlots(SiloSlotsReport report) =>
        report.Slots.Concat(report.UnavailableSlots).DistinctBy(slot => slot.Slot);

    private static IEnumerable<SlotReport> AllSlots(SiloSlotsReport report) =>
        ComputeSlots(report).Concat(report.WorkSlots).DistinctBy(slot => slot.Slot);

    private static IEnumerable<string> SlotsOf(SlotLease lease) =>
        lease.MoreSlots.Prepend(lease.Slot);

    private void Lose(LostLease loss)
    {
        DropLease(loss.Lease);
        AddToQueue(Waiting(loss.Lease, loss.Lease.Attempt, loss.Reason));
    }

    private static QueuedWork Waiting(SlotLease lease, int lostAttempt, string reason) =>
        new(lease, lease.Ticket)
        {
            LostAttempt = lostAttempt,
            LostReason = lostAttempt > 0 ? reason : "",
        };

    private void AddToQueue(QueuedWork waiting)
    {
        if (_queue.TryGetValue(waiting.Ticket, out var replaced))
            TakeFromQueue(replaced);

        var request = (waiting.Accelerator, waiting.Or);
        _requests[request] = _requests.GetValueOrDefault(request) + 1;
        if (waiting.LostAttempt > 0)
            _interrupted[waiting.Work] = waiting;
        _queue[waiting.Ticket] = waiting;
        _tickets[waiting.Work] = waiting.Ticket;
        Revision++;
    }

    private void TakeFromQueue(QueuedWork waiting)
    {
        var request = (waiting.Accelerator, waiting.Or);
        if (--_requests[request] == 0)
            _requests.Remove(request);
        _interrupted.Remove(waiting.Work);
        _queue.Remove(waiting.Ticket);
        _tickets.Remove(waiting.Work);
        Revision++;
    }

    private void AddLease(SlotLease lease, DateTimeOffset now)
    {
        _leased.UnionWith(SlotsOf(lease));
        _leasesByWork.Add(lease.Work, lease);
        _times[lease.LeaseId] = new SlotLeaseTimes(now, now);
        Revision++;
    }

    private void DropLease(SlotLease lease)
    {
        _leased.ExceptWith(SlotsOf(lease));
        _leasesByWork.Remove(lease.Work);
        _times.Remove(lease.LeaseId);
        _unseen.UnionWith(SlotsOf(lease));
        Revision++;
    }

    private sealed record ReportedSilo(SiloSlotsReport Report, DateTimeOffset ReportedAt)
    {
        public ILookup<string, LiveSlot> Slots =>
            field ??= AllSlots(Report)
                .ToLookup(slot => slot.Accelerator, slot => new LiveSlot(Report, slot));
    }

    private sealed record SlotLeaseTimes(DateTimeOffset GrantedAt, DateTimeOffset RenewedAt);
}
