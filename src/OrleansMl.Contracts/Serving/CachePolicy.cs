using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The settings for caching a model's responses in memory and reusing them for identical requests (same version, inputs and requested
/// outputs). If the serving policy has no <c>cache</c> section, no response is cached. Enable caching only for models whose
/// predictions depend solely on their inputs.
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

    /// <summary>
    /// The maximum size of a cached response, 1 byte to 64 MiB. The size is limited because one large response would evict many small
    /// responses from the cache.
    /// </summary>
    /// <value>The default is 1 MiB.</value>
    [Id(1)]
    [Range(1, 64 << 20)]
    public int MaxEntryBytes { get; init; } = 1 << 20;
}
