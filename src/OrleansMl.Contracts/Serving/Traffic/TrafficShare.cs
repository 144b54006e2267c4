using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A model version's share of the requests in a fixed traffic split.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficShare")]
public sealed record TrafficShare
{
    /// <summary>The version that receives this share of the traffic, given as a version number, an alias or <c>latest</c>.</summary>
    [Id(0)]
    public required string Version { get; init; }

    /// <summary>The relative weight. The version's fraction of requests is its weight divided by the sum of all weights.</summary>
    /// <value>0 to 1,000,000; at least one version must have a weight above 0.</value>
    [Id(1)]
    [Range(0, 1_000_000)]
    public required double Weight { get; init; }
}
