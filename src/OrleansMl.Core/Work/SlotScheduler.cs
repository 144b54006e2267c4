namespace OrleansMl.Core.Work;

/// <summary>Selects the task that gets the next free slots of one kind.</summary>
/// <remarks>
/// The project that holds the fewest slots of that accelerator is first, and projects that hold equally many take turns. Priorities
/// apply only within a project; ties there are resolved by the submitter with the fewest leases, then by the oldest task.
/// </remarks>
/// <param name="usable">All slots that accept tasks, free or not.</param>
/// <param name="leases">The current leases.</param>
/// <param name="projects">The projects' shares of those leases, and their quotas.</param>
/// <param name="usage">Records whose turn it is.</param>
internal sealed class SlotScheduler(
    IReadOnlyList<LiveSlot> usable,
    IEnumerable<SlotLease> leases,
    ProjectSlots projects,
    SlotUsageMeter usage
)
{
    /// <summary>Returns the next task and its slots, or null if no task can use the free slots.</summary>
    /// <param name="ready">The queued tasks that may start now.</param>
    /// <param name="free">One or more free slots, all of the same kind.</param>
    public (QueuedWork Work, List<LiveSlot> Slots)? FindNext(
        IEnumerable<QueuedWork> ready,
        IReadOnlyList<LiveSlot> free
    )
    {
        HashSet<LiveSlot> reserved = [];
        foreach (var work in Rank(ready, free[0].Kind))
        {
            var silos = free.Where(slot =>
                    slot.CanRun(work) && !reserved.Contains(slot) && !IsAvoided(work, slot)
                )
                .GroupBy(slot => slot.Silo.Silo)
                .OrderBy(silo => silo.Key != work.NearSilo)
                .ToList();
            if (silos.Find(silo => silo.Count() >= work.Slots) is { } enough)
                return (work, [.. enough.Take(work.Slots)]);

            if (work.SpansSilos && silos.Sum(silo => silo.Count()) >= work.Slots)
                return (
                    work,
                    [
                        .. silos
                            .OrderByDescending(silo => silo.Count())
                            .SelectMany(silo => silo)
                            .Take(work.Slots),
                    ]
                );

            // A task that needs several slots would starve if later tasks took each slot that becomes free.
            if (
                work.SpansSilos
                && usable.Count(slot => slot.Kind == free[0].Kind && slot.CanRun(work))
                    >= work.Slots
            )
                reserved.UnionWith(silos.SelectMany(silo => silo));

            var closest = silos
                .Where(silo => CountSimilarSlots(silo.First()) >= work.Slots)
                .MaxBy(silo => silo.Count());
            if (closest is not null)
                reserved.UnionWith(closest);
        }
        return null;
    }

    private IEnumerable<QueuedWork> Rank(IEnumerable<QueuedWork> ready, string slotKind)
    {
        var accelerator = Accelerators.OfKind(slotKind);
        var leasesByOwner = leases
            .Where(lease => Accelerators.OfSlot(lease.Slot) == accelerator)
            .CountBy(lease => lease.Owner)
            .ToDictionary();
        return ready
            .Where(work =>
                Accelerators.Accepts(work, slotKind)
                && (
                    projects.IsWithinQuota(work, accelerator)
                    || IsGroupAwaitingQuota(work, slotKind)
                )
            )
            .GroupBy(work => projects.ProjectOf(work))
            .OrderBy(project => projects.Held(project.Key, accelerator))
            .ThenBy(project => usage.Of(project.Key, accelerator).LastLease)
            .SelectMany(project =>
                project
                    .OrderByDescending(work => work.Priority)
                    .ThenBy(work => leasesByOwner.GetValueOrDefault(work.Owner))
                    .ThenBy(work => work.Ticket)
                    .TakeWhile(work => projects.IsWithinQuota(work, accelerator))
            );
    }

    /// <summary>Such a group holds back its project's later tasks, which would otherwise keep using the quota that it waits for.</summary>
    private bool IsGroupAwaitingQuota(PooledWork work, string slotKind) =>
        work.SpansSilos
        && work.Slots <= projects.Quota(projects.ProjectOf(work), Accelerators.OfKind(slotKind))
        && work.Slots <= usable.Count(slot => slot.Kind == slotKind && slot.CanRun(work));

    private int CountSimilarSlots(LiveSlot slot) =>
        usable.Count(other => other.Silo.Silo == slot.Silo.Silo && other.Kind == slot.Kind);

    /// <summary>A task returns to a slot on which it had a device error only if no other slot could ever run it.</summary>
    private bool IsAvoided(PooledWork work, LiveSlot slot) =>
        work.AvoidedSlots is { } avoided
        && avoided.Contains(slot.Id)
        && usable.Any(other =>
            other.CanRun(work)
            && !avoided.Contains(other.Id)
            && projects.Quota(projects.ProjectOf(work), Accelerators.OfKind(other.Kind))
                >= work.Slots
        );
}
