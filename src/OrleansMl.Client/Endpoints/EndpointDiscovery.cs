namespace OrleansMl.Client.Endpoints;

/// <summary>The source of a client's endpoint list.</summary>
public enum EndpointDiscovery
{
    /// <summary>Only the configured endpoints.</summary>
    Configured = 0,

    /// <summary>
    /// The cluster's list of available gateways, fetched from any endpoint that responds (the configured ones last). Use it when the
    /// client can reach the addresses that silos advertise, not behind a load balancer. If all configured endpoints are https, only https
    /// endpoints are used.
    /// </summary>
    Cluster = 1,

    /// <summary>
    /// All addresses to which the configured host names resolve. Only without TLS, since a certificate names a host, not its addresses.
    /// </summary>
    Dns = 2,
}
