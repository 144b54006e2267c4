using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The events fetched from the partitions currently assigned to a consumer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FetchAnswer
{
    /// <summary>One entry per partition with events. Each fetch redelivers the events until they are acknowledged.</summary>
    public required IReadOnlyList<FetchedPartition> Partitions { get; init; }
}
