using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Work;

/// <summary>A slot of a silo whose latest report has not expired.</summary>
internal sealed record LiveSlot(SiloSlotsReport Silo, SlotReport Slot)
{
    public string Id => Slot.Slot;

    /// <summary><c>cpu</c>, <c>cuda</c>, or the task kind that the slot is dedicated to.</summary>
    public string Kind => Slot.Accelerator;

    /// <summary>The reason why the slot accepts no tasks; null if it accepts them.</summary>
    public string? Problem =>
        Slot.Problem ?? Silo.Problem ?? (Silo.Draining ? "its silo is leaving the cluster" : null);

    /// <summary>Returns whether the slot has the kind, silo and labels that a task requires.</summary>
    public bool CanRun(PooledWork work) =>
        Accelerators.Accepts(work, Kind)
        && (work.OnSilo is null || work.OnSilo == Silo.Silo)
        && work.RequiredLabels.All(label =>
            Silo.Labels.TryGetValue(label.Key, out var value) && value == label.Value
        );
}
