using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Routing;

/// <summary>Caching of models' aliases and serving policies on a silo; section <c>Routing</c>.</summary>
public sealed class RoutingOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Routing";

    /// <summary>
    /// Seconds for which a model's route is cached. A smaller value detects a moved alias sooner and queries the model's grain more
    /// often.
    /// </summary>
    /// <value>The default is 1.</value>
    [Range(0.01, 60)]
    public double RefreshSeconds { get; set; } = 1;

    /// <summary>Seconds for which a model's last known route is used while its grain is unreachable.</summary>
    /// <value>The default is 300.</value>
    [Range(1, 86_400)]
    public double StaleSeconds { get; set; } = 300;

    /// <summary>
    /// Milliseconds that a request waits for the refresh of a route older than twice <see cref="RefreshSeconds"/> before it uses the old
    /// route.
    /// </summary>
    /// <value>The default is 250.</value>
    [Range(1, 30_000)]
    public double WaitMilliseconds { get; set; } = 250;

    /// <summary>Maximum models with a cached route; the least recently fetched routes are evicted first.</summary>
    /// <value>The default is 10,000.</value>
    [Range(1, 10_000_000)]
    public int MaxRoutes { get; set; } = 10_000;

    /// <summary>
    /// Seconds that a changed route waits for its new versions to load, while the old route is used. After this time the new route is
    /// used regardless.
    /// </summary>
    /// <value>The default is 60.</value>
    [Range(0.1, 3_600)]
    public double WarmSeconds { get; set; } = 60;
}
