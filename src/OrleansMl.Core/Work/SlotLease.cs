using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Core.Work;

/// <summary>Slots that are reserved for one task.</summary>
public sealed record SlotLease : PooledWork
{
    /// <summary>For deserialization.</summary>
    public SlotLease() { }

    [SetsRequiredMembers]
    public SlotLease(QueuedWork work)
        : base(work ?? throw new ArgumentNullException(nameof(work))) => Ticket = work.Ticket;

    /// <summary>A unique ID that is never reused.</summary>
    public string LeaseId { get; init; } = "";

    /// <summary>The task's queue position, in case it is requeued.</summary>
    public long Ticket { get; init; }

    /// <summary>The first leased slot.</summary>
    public string Slot { get; init; } = "";

    /// <summary>Any additional slots.</summary>
    public IReadOnlyList<string> MoreSlots { get; init; } = [];

    /// <summary>The first slot's silo.</summary>
    public string Silo { get; init; } = "";

    /// <summary>The silo incarnation; the lease ends with it.</summary>
    public long Incarnation { get; init; }

    /// <summary>The attempt started under this lease; 0 if none yet.</summary>
    public int Attempt { get; init; }
}
