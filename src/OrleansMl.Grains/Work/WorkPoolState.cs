using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Persistent state of the pool. Serialized only by storage, as JSON, because the grain does not migrate.</summary>
internal sealed record WorkPoolState
{
    public long LastTicket { get; init; }

    public long LastLease { get; init; }

    /// <summary>The queued tasks, except those in <see cref="Backlog"/>.</summary>
    public IReadOnlyList<QueuedWork> Queue { get; init; } = [];

    /// <summary>The queued tasks whose entries are in <see cref="QueueBacklog"/>.</summary>
    public IReadOnlyList<TicketRange> Backlog { get; init; } = [];

    public IReadOnlyList<SlotLease> Leases { get; init; } = [];

    /// <summary>Each project's cumulative slot usage.</summary>
    public IReadOnlyList<SlotUsage> Usage { get; init; } = [];
}
