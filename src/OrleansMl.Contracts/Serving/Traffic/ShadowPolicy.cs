using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Mirrors a fraction of the traffic policy's requests to a shadow version, after the caller has received the response. The caller
/// never waits for the shadow version or sees its results. Requests that cannot be queued are dropped and counted.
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
