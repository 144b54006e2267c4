using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Which responses of a model are cached in memory and reused for identical requests (same version, inputs and requested outputs).
/// Without this section, nothing is cached. Use it only for models whose predictions depend solely on their inputs.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.CachePolicy")]
public sealed record CachePolicy
{
    /// <summary>The number of seconds for which a cached response is reused, 1 to 604,800.</summary>
    /// <value>The default is 300.</value>
    [Id(0)]
    [Range(1, 604_800)]
    public int MaxAgeSeconds { get; init; } = 300;

    /// <summary>The maximum size of a cached response, 1 byte to 64 MiB. One large response displaces many small ones.</summary>
    /// <value>The default is 1 MiB.</value>
    [Id(1)]
    [Range(1, 64 << 20)]
    public int MaxEntryBytes { get; init; } = 1 << 20;
}
