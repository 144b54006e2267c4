namespace OrleansMl.Client.Endpoints;

/// <summary>The source of a client's endpoint list.</summary>
public enum EndpointDiscovery
{
    /// <summary>Only the configured endpoints.</summary>
    Configured = 0,

    /// <summary>
    /// The client fetches the list of available gateways from the cluster. Use this mode if the client can reach the addresses that silos
    /// advertise. Do not use it if the silos are behind a load balancer. If all configured endpoints are https, only https endpoints are
    /// used.
    /// </summary>
    Cluster = 1,

    /// <summary>
    /// All addresses to which the configured host names resolve. This mode does not support TLS, because a server's certificate is valid
    /// for its host name and not for its IP addresses.
    /// </summary>
    Dns = 2,
}
