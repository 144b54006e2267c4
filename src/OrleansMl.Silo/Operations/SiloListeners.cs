using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Hosting.Operations;
using OrleansMl.Sockets;

namespace OrleansMl.Silo.Operations;

/// <summary>
/// Configures Kestrel's listeners. Cleartext connections cannot negotiate a protocol, so HTTP/1.1 and gRPC (HTTP/2) use separate ports. With
/// TLS, one port serves both.
/// </summary>
internal static class SiloListeners
{
    /// <summary>Applies the silo's listen addresses and server limits.</summary>
    public static void Listen(
        KestrelServerOptions server,
        SiloEndpoints endpoints,
        HttpOptions options
    )
    {
        options.Apply(server.Limits);
        Listen(server, endpoints.Url, HttpProtocols.Http1);
        if (endpoints.GrpcUrl is { } grpc)
            Listen(server, grpc, HttpProtocols.Http2);
    }

    /// <summary>
    /// Serves cleartext HTTP on dedicated socket threads. TLS and HTTP/2 keep the default transport, because they run handshakes and work for
    /// many requests on the reading thread.
    /// </summary>
    public static IWebHostBuilder UseSocketThreads(
        this IWebHostBuilder web,
        SiloEndpoints endpoints,
        HttpOptions options
    )
    {
        var address = BindingAddress.Parse(endpoints.Url);
        if (options.SocketThreads == 0 || address.Scheme == Uri.UriSchemeHttps)
            return web;
        var settings = new EpollSettings
        {
            Takes = endpoint => endpoint is IPEndPoint ip && ip.Port == address.Port,
        };
        // An explicit thread count is assumed to account for co-located silos.
        return options.SocketThreads is { } threads
            ? web.UseEpoll(settings with { Threads = threads })
            : web.UseEpoll(services =>
                settings with
                {
                    Sharers = ActivatorUtilities.CreateInstance<MachineSilos>(services).Count,
                }
            );
    }

    private static void Listen(KestrelServerOptions server, string url, HttpProtocols protocols)
    {
        var address = BindingAddress.Parse(url);
        if (address.Host == "localhost")
            server.ListenLocalhost(address.Port, Configure);
        else if (IPAddress.TryParse(address.Host.Trim('[', ']'), out var ip))
            server.Listen(ip, address.Port, Configure);
        else
            server.ListenAnyIP(address.Port, Configure);

        void Configure(ListenOptions listen)
        {
            // TLS negotiates the protocol, so one port serves both.
            var https = address.Scheme == Uri.UriSchemeHttps;
            listen.Protocols = https ? HttpProtocols.Http1AndHttp2 : protocols;
            if (https)
                listen.UseHttps();
        }
    }
}
