using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// Flags rows that are far from the reference data, including unusual combinations of normal values. A row's distance is its mean
/// Mahalanobis distance to the five nearest rows of a sample of the reference.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutOfDistributionPolicy")]
public sealed record OutOfDistributionPolicy
{
    /// <summary>The fraction of normal rows that are flagged, 0.001 to 0.2. The distance threshold is chosen so that this fraction of held-out rows exceeds it.</summary>
    /// <value>The default is 0.01.</value>
    [Id(0)]
    [Range(0.001, 0.2)]
    public double FalsePositiveRate { get; init; } = 0.01;

    /// <summary>The number of latest flagged rows retained as examples per version, 0 to 100.</summary>
    /// <value>The default is 20.</value>
    [Id(1)]
    [Range(0, 100)]
    public int Examples { get; init; } = 20;
}
