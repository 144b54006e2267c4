using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>Which updates are rejected or scaled down before aggregation.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ScreeningSpec")]
public sealed record ScreeningSpec
{
    /// <summary>The maximum Euclidean norm of an update; 0 means unlimited.</summary>
    [Id(0)]
    [Key("The maximum Euclidean norm of an update. Set to 0 for no limit.")]
    [Range(0, 1e9)]
    public double MaxNorm { get; init; }

    /// <summary>How an update that exceeds the maximum norm is handled.</summary>
    [Id(1)]
    [Key("How an update that exceeds the maximum norm is handled.")]
    public OversizedUpdate Clip { get; init; }

    /// <summary>
    /// Rejects unusually large updates. For example, with 3, an update's norm may be at most 3 times the median norm in the previous round.
    /// A value of 0 disables the outlier check.
    /// </summary>
    [Id(2)]
    [Key(
        "Rejects unusually large updates. For example, with 3, an update's norm may be at most 3 times the median norm in the previous round. Set to 0 to disable the check."
    )]
    [Range(0, 1_000_000)]
    public double OutlierFactor { get; init; }

    /// <summary>
    /// Rejects updates that point away from the direction in which the global model moved in the previous round.
    /// The value is the minimum cosine similarity. A value of −1 disables the
    /// cosine check.
    /// </summary>
    [Id(3)]
    [Key(
        "Rejects updates that point away from the direction in which the global model moved in the previous round. The value is the minimum cosine similarity. Set to -1 to disable the check."
    )]
    [Range(-1, 1)]
    public double MinCosine { get; init; } = -1;

    /// <summary>
    /// Rejects an update that increases the loss on the server's evaluation dataset by more than this factor. A value of 0 disables the
    /// loss check.
    /// </summary>
    [Id(4)]
    [Key(
        "Rejects an update that increases the loss on the server's evaluation dataset by more than this factor. Set to 0 to disable the check. The check costs one pass over the dataset per update."
    )]
    [Range(0, 1_000_000)]
    public double MaxLossRatio { get; init; }

    /// <summary>
    /// A device is blocked once this many of its updates are rejected within 30 days. Only rejections for bad content, such as NaN values or an excessive norm, are counted.
    /// </summary>
    [Id(5)]
    [Key(
        "A device is blocked once this many of its updates are rejected within 30 days. Only rejections for bad content, such as NaN values or an excessive norm, are counted."
    )]
    [Range(1, 1_000)]
    public int QuarantineAfter { get; init; } = 3;
}
