namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The events fetched from the partitions currently assigned to a consumer.</summary>
public sealed record FetchResponse
{
    /// <summary>
    /// The fetched events, with one entry for each partition that has events. Every fetch returns the same events again until the
    /// consumer acknowledges them.
    /// </summary>
    public required IReadOnlyList<FetchedPartition> Partitions { get; init; }
}
