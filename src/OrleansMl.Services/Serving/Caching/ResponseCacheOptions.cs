using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Serving.Caching;

/// <summary>The size of this silo's cache of prediction responses. Each model enables caching in its own serving policy.</summary>
public sealed class ResponseCacheOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:ResponseCache";

    /// <summary>
    /// Maximum bytes of cached responses across all models, including per-entry overhead; 1 MiB to 1 TiB. The least used responses are
    /// evicted first.
    /// </summary>
    /// <value>The default is 64 MiB.</value>
    [Range(1L << 20, 1L << 40)]
    public long MaxBytes { get; set; } = 64L << 20;
}
