using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// A shadow version, to which a fraction of the requests under the traffic policy is mirrored after the response is sent. The caller
/// never waits for it or sees its results. Requests that cannot be queued are dropped and counted.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ShadowPolicy")]
public sealed record ShadowPolicy
{
    /// <summary>A version's number, an alias, or <c>latest</c>.</summary>
    [Id(0)]
    public required string Version { get; init; }

    /// <summary>The fraction of requests that is mirrored.</summary>
    /// <value>The default is 1: all; above 0.</value>
    [Id(1)]
    [Range(0, 1, Above = true)]
    public double Share { get; init; } = 1;
}
