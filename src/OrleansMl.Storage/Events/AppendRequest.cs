using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Events;

/// <summary>One caller's events within one transaction, which stores all of them or none.</summary>
internal sealed class AppendRequest(IReadOnlyList<EventMessage> events)
{
    public IReadOnlyList<EventMessage> Events => events;

    /// <summary>The partition of each event.</summary>
    public int[] Partitions { get; init; } = [];

    public EventReceipt[] Receipts { get; set; } = [];

    /// <summary>The events that are no duplicates.</summary>
    public IReadOnlyList<LoggedEvent> Appended { get; set; } = [];

    /// <summary>Why the events were not stored. The transaction still stores those of other callers.</summary>
    public Exception? Rejection { get; set; }

    public EventReceipt[] GetReceiptsOrThrow() => Rejection is null ? Receipts : throw Rejection;
}
