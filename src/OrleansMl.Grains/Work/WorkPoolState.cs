using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Persistent state of the pool. Serialized only by storage, as JSON, because the grain does not migrate.</summary>
internal sealed record WorkPoolState
{
    public long LastTicket { get; init; }

    public long LastLease { get; init; }

    /// <summary>Queued training runs. Stored separately because release 0.1.0 knows no other tasks and may host the pool again.</summary>
    public IReadOnlyList<QueuedWork> Queue { get; init; } = [];

    /// <summary>Leases held by training runs.</summary>
    public IReadOnlyList<SlotLease> Leases { get; init; } = [];

    /// <summary>Queued tasks other than training runs.</summary>
    public IReadOnlyList<QueuedWork> WorkQueue { get; init; } = [];

    /// <summary>Leases held by tasks other than training runs.</summary>
    public IReadOnlyList<SlotLease> WorkLeases { get; init; } = [];
}
