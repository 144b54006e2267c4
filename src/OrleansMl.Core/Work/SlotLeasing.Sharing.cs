namespace OrleansMl.Core.Work;

// Online runs may never end, so they take turns with other work. This state is not persisted: after a restart, a run is asked again.
public sealed partial class SlotLeasing
{
    /// <summary>The least time that a run keeps its slot, which is worth the start of its worker.</summary>
    private static readonly TimeSpan ShortTurn = TimeSpan.FromSeconds(5);

    /// <summary>The same if only other online runs wait.</summary>
    private static readonly TimeSpan LongTurn = TimeSpan.FromMinutes(1);

    /// <summary>The known tasks that have yielded before.</summary>
    private readonly HashSet<WorkKey> _yielded = [];

    private readonly Dictionary<WorkKey, AwaitedEvents> _suspended = [];

    /// <summary>The runs that get no slot until <see cref="Resume"/>.</summary>
    public IReadOnlyDictionary<WorkKey, AwaitedEvents> Suspended => _suspended;

    /// <summary>Keeps a run that yields from taking a slot again. It would only start a worker, and delay the next task.</summary>
    public void Suspend(WorkKey work, AwaitedEvents awaited)
    {
        if (Knows(work))
            _suspended[work] = awaited;
    }

    public void Resume(WorkKey work) => _suspended.Remove(work);

    /// <summary>Returns whether a running task should free its slot for a queued one. Its lease then returns it to the end of the queue.</summary>
    public bool TryYield(WorkKey work, DateTimeOffset now)
    {
        _yielded.RemoveWhere(other => !Knows(other));
        var live = LiveSlots(now, kinds: null).Where(slot => slot.Problem is null).ToList();
        if (
            FindLease(work) is not { } lease
            || live.Find(slot => slot.Id == lease.Slot) is not { } own
        )
            return false;

        var held = new ProjectSlots(Projects, Leases.Where(other => other.Work != work));
        var granted = _times[lease.LeaseId].GrantedAt;
        var waiting = Queue.Where(other =>
            IsReady(other, now)
            && own.CanRun(other)
            && held.IsWithinQuota(other, Accelerators.OfSlot(lease.Slot))
            && live.Count(slot => slot.CanRun(other) && (other.SpansSilos || slot.Silo == own.Silo))
                >= other.Slots
            && now - granted >= (_yielded.Contains(other.Work) ? LongTurn : ShortTurn)
        );
        if (!waiting.Any())
            return false;

        // The delay lets the waiting work go first whatever its priority.
        _delayed[work] = now + ShortTurn;
        _yielded.Add(work);
        _leasesByWork[work] = lease with { Ticket = ++LastTicket };
        Revision++;
        return true;
    }
}
