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

    /// <summary>Seconds for which a model's last known route is used while the route cannot be refreshed.</summary>
    /// <value>The default is 300.</value>
    [Range(1, 86_400)]
    public double StaleSeconds { get; set; } = 300;

    /// <summary>
    /// Milliseconds that a request waits for a refresh when the cached route is older than twice <c>Routing:RefreshSeconds</c>. If the
    /// refresh takes longer, the request uses the cached route.
    /// </summary>
    /// <value>The default is 250.</value>
    [Range(1, 30_000)]
    public double WaitMilliseconds { get; set; } = 250;

    /// <summary>Maximum models with a cached route; the least recently fetched routes are evicted first.</summary>
    /// <value>The default is 10,000.</value>
    [Range(1, 10_000_000)]
    public int MaxRoutes { get; set; } = 10_000;

    /// <summary>
    /// Maximum seconds that a silo waits for the required model versions to load after a model's route changes. While the versions load,
    /// the silo keeps using the old route.
    /// </summary>
    /// <value>The default is 60.</value>
    [Range(0.1, 3_600)]
    public double WarmSeconds { get; set; } = 60;
}
