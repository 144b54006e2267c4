using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The delivery settings of a group of external consumers.</summary>
public sealed record ConsumerGroupSpec
{
    /// <summary>
    /// The start position of a new group: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or positions. An existing group keeps its
    /// position. Default <c>earliest</c>.
    /// </summary>
    public string Start { get; init; } = "earliest";

    /// <summary>The number of failed attempts after which an event becomes a dead letter, 1 to 1,000. Default 5.</summary>
    [Range(1, 1_000)]
    public int MaxTries { get; init; } = 5;

    /// <summary>The lease duration in seconds, 1 to 3,600. A consumer loses its partitions if it neither fetches nor acknowledges events for this long. Default 30.</summary>
    [Range(1, 3_600)]
    public double LeaseSeconds { get; init; } = 30;
}
