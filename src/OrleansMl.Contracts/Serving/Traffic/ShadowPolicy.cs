using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Copies a fraction of live requests to a shadow version. Only requests routed by the traffic policy are copied. Each copy is sent
/// after the caller has received the response. The caller never waits for the shadow version or sees its results. If the shadow queue
/// is full, the mirrored copy of a request is discarded and counted as dropped.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ShadowPolicy")]
public sealed record ShadowPolicy
{
    /// <summary>The shadow version, given as a version number, an alias or <c>latest</c>.</summary>
    [Id(0)]
    public required string Version { get; init; }

    /// <summary>The fraction of requests that is mirrored.</summary>
    /// <value>The default is 1, which mirrors all requests. The fraction must be above 0.</value>
    [Id(1)]
    [Range(0, 1, Above = true)]
    public double Share { get; init; } = 1;
}
