using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The delivery settings of a group of external consumers.</summary>
public sealed record ConsumerGroupSpec
{
    /// <summary>
    /// Where a new group starts reading the topic: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or one position per partition.
    /// An existing group keeps its current position. Default <c>earliest</c>.
    /// </summary>
    public string Start { get; init; } = "earliest";

    /// <summary>The number of failed attempts after which an event becomes a dead letter, 1 to 1,000. Default 5.</summary>
    [Range(1, 1_000)]
    public int MaxTries { get; init; } = 5;

    /// <summary>
    /// The duration of a consumer's lease on its partitions in seconds, 1 to 3,600. To keep its partitions, a consumer must fetch or
    /// acknowledge events at least this often. Default 30.
    /// </summary>
    [Range(1, 3_600)]
    public double LeaseSeconds { get; init; } = 30;
}
