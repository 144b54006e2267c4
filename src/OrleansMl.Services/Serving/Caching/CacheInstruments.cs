using System.Diagnostics.Metrics;

namespace OrleansMl.Services.Serving.Caching;

/// <summary>Response cache metrics. Per-version hits and misses are in the version's statistics.</summary>
internal sealed class CacheInstruments : IDisposable
{
    public const string Name = "OrleansMl.ResponseCache";

    private readonly Meter _meter = new(Name);
    private long _hits;
    private long _misses;

    public CacheInstruments(
        Func<long> bytes,
        Func<long> entries,
        Func<long> evictions,
        Func<long> expirations
    )
    {
        _meter.CreateObservableGauge(
            "oml.cache.bytes",
            bytes,
            "By",
            "Memory used by cached responses"
        );
        _meter.CreateObservableGauge("oml.cache.entries", entries, description: "Cached responses");
        _meter.CreateObservableCounter(
            "oml.cache.evictions",
            evictions,
            description: "Responses evicted for lack of capacity"
        );
        _meter.CreateObservableCounter(
            "oml.cache.expirations",
            expirations,
            description: "Cached responses found expired"
        );
        _meter.CreateObservableCounter(
            "oml.cache.hits",
            () => Volatile.Read(ref _hits),
            description: "Requests served from the cache"
        );
        _meter.CreateObservableCounter(
            "oml.cache.misses",
            () => Volatile.Read(ref _misses),
            description: "Requests that missed the cache and ran the model"
        );
    }

    public void Hit() => Interlocked.Increment(ref _hits);

    public void Miss() => Interlocked.Increment(ref _misses);

    public void Dispose() => _meter.Dispose();
}
