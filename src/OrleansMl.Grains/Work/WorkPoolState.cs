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

    /// <summary>The part of the queue that release 0.2.0 stored separately. Merged on read and written empty.</summary>
    public IReadOnlyList<QueuedWork> WorkQueue { get; init; } = [];

    /// <summary>The leases that release 0.2.0 stored separately; see <see cref="WorkQueue"/>.</summary>
    public IReadOnlyList<SlotLease> WorkLeases { get; init; } = [];

    /// <summary>Each project's cumulative slot usage; null in the state of release 0.2.0.</summary>
    public IReadOnlyList<SlotUsage>? Usage { get; init; }
}
