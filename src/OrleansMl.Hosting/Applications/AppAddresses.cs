using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Hosting.Applications;

/// <summary>Finds the addresses of an application's HTTP server. Until it has started, only configured addresses are known.</summary>
internal static class AppAddresses
{
    public static IReadOnlyList<string> GetBound(IServiceProvider services) =>
        [
            .. services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses
                ?? [],
        ];

    /// <summary>Follows ASP.NET Core's order of precedence.</summary>
    public static IReadOnlyList<string> GetConfigured(IServiceProvider services)
    {
        var configuration = services.GetRequiredService<IConfiguration>();
        IReadOnlyList<string>[] sources =
        [
            [
                .. configuration
                    .GetSection("Kestrel:Endpoints")
                    .GetChildren()
                    .Select(endpoint => endpoint["Url"])
                    .OfType<string>(),
            ],
            GetBound(services),
            Split(WebHostDefaults.ServerUrlsKey),
            [
                .. Split(WebHostDefaults.HttpPortsKey).Select(port => $"http://*:{port}"),
                .. Split(WebHostDefaults.HttpsPortsKey).Select(port => $"https://*:{port}"),
            ],
        ];
        return Array.Find(sources, urls => urls.Count > 0) ?? [];

        string[] Split(string key) =>
            configuration[key]
                ?.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            ?? [];
    }

    /// <summary>Returns the scheme, host and port at which others reach the server; null if no fixed port is configured.</summary>
    public static string? FindOrigin(IServiceProvider services, IPAddress advertised)
    {
        var address = GetConfigured(services)
            .Select(BindingAddress.Parse)
            .FirstOrDefault(address => address.Port > 0);
        if (address is null)
            return null;

        return address.Host is "*" or "+" or "0.0.0.0" or "[::]"
            ? $"{address.Scheme}://{new IPEndPoint(advertised, address.Port)}"
            : $"{address.Scheme}://{address.Host}:{address.Port}";
    }

    /// <summary>Enforces invariant 9.</summary>
    public static void RequireAuthentication(IEnumerable<string> urls, SecurityOptions security)
    {
        if (
            !security.IsConfigured()
            && urls.FirstOrDefault(url => !GatewaySecurity.IsLoopback(url)) is { } open
        )
            throw new InvalidOperationException(
                $"The application maps OrleansMl's endpoints and listens on '{open}', which is not a loopback address, but OrleansMl has no authentication. Set OrleansMl:Security:ApiKeys to the SHA-256 digests of the keys to accept, or listen on 127.0.0.1."
            );
    }
}
