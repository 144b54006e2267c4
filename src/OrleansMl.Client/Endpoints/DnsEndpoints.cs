using System.Net;
using System.Net.Sockets;
using static System.FormattableString;

namespace OrleansMl.Client.Endpoints;

/// <summary>Discovers endpoints by resolving the configured host names to all their addresses.</summary>
internal sealed class DnsEndpoints(
    IReadOnlyList<Uri> configured,
    Func<string, CancellationToken, Task<IPAddress[]>> resolve
) : IEndpointSource
{
    public async Task<IReadOnlyList<Uri>> ListAsync(
        IReadOnlyList<Uri> known,
        CancellationToken cancellationToken
    )
    {
        var found = new List<Uri>();
        foreach (var endpoint in configured)
        {
            if (endpoint.HostNameType != UriHostNameType.Dns)
            {
                found.Add(endpoint);
                continue;
            }
            try
            {
                foreach (var address in await resolve(endpoint.DnsSafeHost, cancellationToken))
                    found.Add(new UriBuilder(endpoint) { Host = Invariant($"{address}") }.Uri);
            }
            catch (SocketException)
            {
                // This name does not resolve. Use the other names' addresses, or keep the previous list if there are none.
                continue;
            }
        }
        return [.. found.Distinct()];
    }
}
