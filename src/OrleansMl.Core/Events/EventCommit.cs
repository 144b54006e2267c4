using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>The effects of a consumed batch and the new position, committed in one transaction.</summary>
/// <param name="From">The batch's start position. Null accepts the group's current position unless it is past <paramref name="Next"/>.</param>
/// <param name="Next">The position after the batch.</param>
public sealed record EventCommit(long? From, long Next)
{
    /// <summary>The destination of <see cref="Outputs"/>, or null if there are none.</summary>
    public string? OutputTopic { get; init; }

    /// <summary>The events produced by the batch.</summary>
    public IReadOnlyList<EventMessage> Outputs { get; init; } = [];

    /// <summary>Permanently failed events, from the batch or from retried dead letters.</summary>
    public IReadOnlyList<FailedEvent> Dead { get; init; } = [];

    /// <summary>Positions of retried dead letters that are done.</summary>
    public IReadOnlyList<long> Retried { get; init; } = [];
}
