namespace OrleansMl.Client.Endpoints;

/// <summary>The source of a client's endpoint list.</summary>
public enum EndpointDiscovery
{
    /// <summary>The client uses only the configured endpoints.</summary>
    Configured = 0,

    /// <summary>
    /// The client fetches the list of available gateways from the cluster. Use cluster discovery if the client can reach the addresses that
    /// silos advertise. Do not use cluster discovery if the silos are behind a load balancer. If you configure only https endpoints, the
    /// client ignores any http address that it discovers.
    /// </summary>
    Cluster = 1,

    /// <summary>
    /// The client looks up the configured host names in DNS, and uses every IP address that it finds. DNS discovery does not support TLS,
    /// because a server's certificate is valid for its host name and not for its IP addresses.
    /// </summary>
    Dns = 2,
}
