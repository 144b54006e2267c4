namespace OrleansMl.Core.Work;

/// <summary>Explains why no slot can take a queued task.</summary>
internal static class WaitingReasons
{
    private const int MaxSlotsNamed = 3;

    /// <summary>Returns the reason, or null if the task only waits for a suitable slot to become free.</summary>
    public static string? Find(PooledWork work, IReadOnlyList<LiveSlot> live, ProjectSlots projects)
    {
        // Reported first, because adding a silo would not help.
        var project = projects.ProjectOf(work);
        var accepted = Accelerators
            .KindsFor(work.Accelerator, work.Or)
            .Where(kind => kind != Accelerators.Auto)
            .Select(Accelerators.OfKind)
            .Distinct()
            .ToList();
        if (accepted.TrueForAll(accelerator => projects.Quota(project, accelerator) == 0))
            return $"Project '{project}' has a quota of 0 {string.Join(" and 0 ", accepted)} slots, so the task cannot start. Ask a cluster administrator to raise the quota.";

        if (work.OnSilo is { } silo && live.All(slot => slot.Silo.Silo != silo))
            return $"The task can run only on silo {silo}, which is not in the cluster.";

        var wanted = Describe(work.Accelerator);
        if (!live.Any(slot => Accelerators.Accepts(work, slot.Kind)))
            return $"No silo in the cluster has a {wanted}.";

        if (FindMissingEnvironment(work, live, wanted) is { } missing)
            return missing;

        var suitable = live.Where(slot => slot.CanRun(work)).ToList();
        if (suitable.Count == 0)
            return work.OnSilo is null
                ? $"No silo with a {wanted} has the labels {string.Join(", ", work.RequiredLabels.Select(label => $"{label.Key}={label.Value}"))}."
                : $"The task can run only on silo {work.OnSilo}, which has no suitable {wanted}.";

        var usable = suitable.FindAll(slot => slot.Problem is null);
        if (usable.Count == 0)
            return $"Every suitable slot is unavailable: {string.Join("; ", suitable.Take(MaxSlotsNamed).Select(slot => $"{slot.Id} ({slot.Problem})"))}.";

        var accelerators = usable
            .CountBy(slot => (Silo: work.SpansSilos ? "" : slot.Silo.Silo, slot.Kind))
            .Where(slots => slots.Value >= work.Slots)
            .Select(slots => Accelerators.OfKind(slots.Key.Kind))
            .Distinct()
            .ToList();
        if (accelerators.Count == 0 && work.SpansSilos)
            return $"The task needs {work.Slots} {wanted}s at the same time, but the cluster has only {usable.CountBy(slot => slot.Kind).Max(kind => kind.Value)}. Add silos, or list more slots in Silo:Slots.";
        if (accelerators.Count == 0)
            return $"The task needs {work.Slots} slots on one silo, and no silo has that many available.";

        if (accelerators.Exists(accelerator => projects.IsWithinQuota(work, accelerator)))
            return null;

        var quotas = accelerators.Select(accelerator =>
            $"{projects.Held(project, accelerator)} of {projects.Quota(project, accelerator)} {accelerator} slots"
        );
        return $"Starting the task would exceed the slot quota of project '{project}'. The project already uses {string.Join(" and ", quotas)}.";
    }

    private static string? FindMissingEnvironment(
        PooledWork work,
        IReadOnlyList<LiveSlot> live,
        string wanted
    )
    {
        var offered = live.Where(slot => Accelerators.Accepts(work, slot.Kind))
            .SelectMany(slot => EnvironmentLabels.In(slot.Silo.Labels))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        return
            EnvironmentLabels.In(work.RequiredLabels).Except(offered).FirstOrDefault()
                is { } missing
            ? $"No silo with a {wanted} has the environment '{missing}'. Available environments: {string.Join(", ", offered.DefaultIfEmpty("none"))}."
            : null;
    }

    private static string Describe(string accelerator) =>
        accelerator switch
        {
            Accelerators.Auto => "compute slot",
            Accelerators.Cpu or Accelerators.Cuda => $"{accelerator} slot",
            _ => $"slot for {accelerator} tasks",
        };
}
