namespace OrleansMl.Client.Endpoints;

/// <summary>The source of a client's endpoint list.</summary>
public enum EndpointDiscovery
{
    /// <summary>The client uses only the configured endpoints.</summary>
    Configured = 0,

    /// <summary>
    /// The client fetches the list of available gateways from the cluster. Use cluster discovery if the client can reach the addresses that
    /// silos advertise. Do not use cluster discovery if the silos are behind a load balancer. If all configured endpoints are https, only
    /// https endpoints are used.
    /// </summary>
    Cluster = 1,

    /// <summary>
    /// The client uses all addresses to which the configured host names resolve. DNS discovery does not support TLS, because a server's
    /// certificate is valid for its host name and not for its IP addresses.
    /// </summary>
    Dns = 2,
}
