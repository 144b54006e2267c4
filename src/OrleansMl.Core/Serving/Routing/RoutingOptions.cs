using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Routing;

/// <summary>
/// How long a silo caches each model's route: the aliases and serving policy that decide which version receives a request.
/// </summary>
public sealed class RoutingOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Routing";

    /// <summary>
    /// Seconds for which a model's route is cached. With a smaller value, alias changes take effect sooner, but the silo queries the model
    /// registry more often.
    /// </summary>
    /// <value>The default is 1.</value>
    [Range(0.01, 60)]
    public double RefreshSeconds { get; set; } = 1;

    /// <summary>If a silo cannot refresh a model's route, it keeps using the cached one for this many seconds.</summary>
    /// <value>The default is 300.</value>
    [Range(1, 86_400)]
    public double StaleSeconds { get; set; } = 300;

    /// <summary>
    /// Milliseconds that a request waits for an outdated route to be refreshed. If the refresh takes longer, the request uses the cached route.
    /// A route counts as outdated after two refresh intervals (<c>Routing:RefreshSeconds</c>).
    /// </summary>
    /// <value>The default is 250.</value>
    [Range(1, 30_000)]
    public double WaitMilliseconds { get; set; } = 250;

    /// <summary>Maximum number of routes that a silo caches, one per model. The least recently fetched routes are evicted first.</summary>
    /// <value>The default is 10,000.</value>
    [Range(1, 10_000_000)]
    public int MaxRoutes { get; set; } = 10_000;

    /// <summary>
    /// When a model's route changes, a silo waits up to this many seconds for the versions in the new route to load. While the versions load,
    /// the silo keeps using the old route.
    /// </summary>
    /// <value>The default is 60.</value>
    [Range(0.1, 3_600)]
    public double WarmSeconds { get; set; } = 60;

    /// <summary>
    /// Before an alias or policy changes, every serving silo loads and tests the new version. Once half of them have passed, the change waits
    /// at most this many seconds for the others.
    /// </summary>
    /// <value>The default is 3.</value>
    [Range(0, 3_600)]
    public double SlowSiloSeconds { get; set; } = 3;
}
