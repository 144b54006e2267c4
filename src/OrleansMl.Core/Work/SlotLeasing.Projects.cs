using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Work;

// The queue and the leases by project: admission, usage, demand, and the reason why a task waits.
public sealed partial class SlotLeasing
{
    /// <summary>Determines each task's project and that project's quotas.</summary>
    public IProjects Projects { get; init; } = ProjectTable.Empty;

    /// <summary>The projects' cumulative usage. The caller persists it; it changes without a new <see cref="Revision"/>.</summary>
    public SlotUsageMeter Usage { get; init; } = new([]);

    /// <summary>Charges the current leases up to now. Call it before ending a lease through a method that does not take the time.</summary>
    public void MeterUsage(DateTimeOffset now) => Usage.Advance(CountSlots(), now);

    /// <summary>Returns the reason why <see cref="Enqueue"/> rejects a new task, or null if it accepts it.</summary>
    public string? FindRejection(PooledWork work, int limit)
    {
        ArgumentNullException.ThrowIfNull(work);
        return limit == int.MaxValue
            ? null
            : QueueAdmission.FindRejection(work, limit, Queue, Projects);
    }

    /// <summary>Returns the reason why no slot can take a queued task; null if it is not queued or only waits for a slot to become free.</summary>
    public string? FindWaitingReason(WorkKey work, DateTimeOffset now)
    {
        // A pool that was just activated knows no slots until the first report arrives.
        if (_silos.Count == 0 || !_tickets.TryGetValue(work, out var ticket))
            return null;

        if (_suspended.TryGetValue(work, out var awaited))
            return $"It gave its slot to other work, and resumes when topic '{awaited.Topic}' has new events.";

        // Slots of other kinds matter only as evidence that a required silo is in the cluster.
        var queued = _queue[ticket];
        var kinds = queued.OnSilo is null
            ? Accelerators.KindsFor(queued.Accelerator, queued.Or)
            : null;
        return WaitingReasons.Find(queued, Sort(LiveSlots(now, kinds)), CountSlots());
    }

    /// <summary>Returns the demand for an accelerator, whether or not any silo has it. Tasks that request <c>auto</c> count for both.</summary>
    public SlotDemand Demand(string accelerator)
    {
        var slots = CountSlots();
        var queued = Queue
            .Where(work =>
                !_suspended.ContainsKey(work.Work)
                && Accelerators.Accepts(work, accelerator)
                && slots.IsWithinQuota(work, accelerator)
            )
            .GroupBy(work => slots.ProjectOf(work), work => work.Slots)
            .Sum(project => Math.Min(project.Sum(), slots.Remaining(project.Key, accelerator)));
        var busy = slots
            .InUse.Where(held => held.Key.Accelerator == accelerator)
            .Sum(held => held.Value);
        return new SlotDemand(queued, busy);
    }

    /// <summary>Returns a project's slot-hours, leased compute slots and queued tasks.</summary>
    public ComputeUsage UsageOf(string project, DateTimeOffset now)
    {
        MeterUsage(now);
        var slots = CountSlots();
        return new ComputeUsage
        {
            SlotHours = Accelerators.All.ToDictionary(
                accelerator => accelerator,
                accelerator => Usage.Of(project, accelerator).Seconds / TimeSpan.SecondsPerHour
            ),
            SlotsInUse = Accelerators.All.ToDictionary(
                accelerator => accelerator,
                accelerator => slots.Held(project, accelerator)
            ),
            QueuedTasks = Queue.Count(work => slots.ProjectOf(work) == project),
        };
    }

    private ProjectSlots CountSlots() => new(Projects, Leases);
}
