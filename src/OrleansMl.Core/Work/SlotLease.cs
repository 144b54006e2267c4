using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Core.Work;

/// <summary>Slots that are reserved for one task.</summary>
public sealed record SlotLease : PooledWork
{
    /// <summary>For whoever reads what was kept.</summary>
    public SlotLease() { }

    /// <summary>Leases slots to work.</summary>
    [SetsRequiredMembers]
    public SlotLease(QueuedWork work)
        : base(work ?? throw new ArgumentNullException(nameof(work))) => Ticket = work.Ticket;

    /// <summary>Its id, never used twice.</summary>
    public string LeaseId { get; init; } = "";

    /// <summary>The work's place in the queue, should it have to go back.</summary>
    public long Ticket { get; init; }

    /// <summary>The slot, of several the first.</summary>
    public string Slot { get; init; } = "";

    /// <summary>The others.</summary>
    public IReadOnlyList<string> MoreSlots { get; init; } = [];

    /// <summary>The first slot's silo.</summary>
    public string Silo { get; init; } = "";

    /// <summary>That start of the silo: the lease ends with it.</summary>
    public long Incarnation { get; init; }

    /// <summary>The attempt that began under it; 0: none yet.</summary>
    public int Attempt { get; init; }
}
