using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Work;

/// <summary>This silo's slots for in-process tasks.</summary>
public interface IWorkSlots
{
    /// <summary>The slots and what they work on.</summary>
    IReadOnlyList<SlotReport> Slots { get; }

    /// <summary>Adds the in-process task that holds a compute slot, if any, to the slot's report.</summary>
    SlotReport Fill(SlotReport slot);

    /// <summary>Raised when a slot starts or finishes a task. Handlers must return immediately.</summary>
    event EventHandler? Changed;
}
