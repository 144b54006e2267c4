using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// The settings for flagging input rows that are unlike the reference data. This includes rows in which each value is normal but the
/// combination is unusual. The detector finds a row's five nearest neighbors in a sample of the reference data, and averages the
/// Mahalanobis distances to them.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutOfDistributionPolicy")]
public sealed record OutOfDistributionPolicy
{
    /// <summary>
    /// The fraction of normal rows that are wrongly flagged as out of distribution, 0.001 to 0.2. The detector calibrates its threshold
    /// to this rate, using rows held out from the reference data.
    /// </summary>
    /// <value>The default is 0.01.</value>
    [Id(0)]
    [Range(0.001, 0.2)]
    public double FalsePositiveRate { get; init; } = 0.01;

    /// <summary>How many flagged rows to keep as examples for each model version, 0 to 100. The most recent rows are kept.</summary>
    /// <value>The default is 20.</value>
    [Id(1)]
    [Range(0, 100)]
    public int Examples { get; init; } = 20;
}
