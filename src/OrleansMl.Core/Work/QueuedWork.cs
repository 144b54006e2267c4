using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Core.Work;

/// <summary>Work that waits for slots.</summary>
public sealed record QueuedWork : PooledWork
{
    /// <summary>For deserialization.</summary>
    public QueuedWork() { }

    [SetsRequiredMembers]
    public QueuedWork(PooledWork work, long ticket)
        : base(work) => Ticket = ticket;

    /// <summary>The queue position that breaks ties, lowest first. It survives a lost lease, so the task returns to the front.</summary>
    public long Ticket { get; init; }

    /// <summary>An attempt whose lost lease has not yet been reported to the task; 0 if none.</summary>
    public int LostAttempt { get; init; }

    public string LostReason { get; init; } = "";
}
