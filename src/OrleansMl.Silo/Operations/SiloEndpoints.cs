using System.Net;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>This silo's listen addresses, with all ports resolved.</summary>
/// <param name="Url">The HTTP listen URL.</param>
/// <param name="PublicUrl">The advertised HTTP URL.</param>
/// <param name="GrpcUrl">The cleartext gRPC listen URL, or null.</param>
/// <param name="PublicGrpcUrl">The advertised gRPC URL.</param>
/// <param name="Address">The advertised address.</param>
/// <param name="SiloPort">The silo-to-silo port.</param>
/// <param name="GatewayPort">The Orleans client port; 0 disables it.</param>
internal sealed record SiloEndpoints(
    string Url,
    string PublicUrl,
    string? GrpcUrl,
    string? PublicGrpcUrl,
    IPAddress Address,
    int SiloPort,
    int GatewayPort
)
{
    /// <summary>Resolves ports configured as 0 to free ports.</summary>
    public static SiloEndpoints Resolve(SiloOptions options)
    {
        var address = IPAddress.Parse(options.AdvertisedAddress);
        var (url, shown) = Resolve(options.Url, options.AdvertisedAddress);
        var (grpc, grpcShown) = options.GrpcUrl is null
            ? (null, null)
            : Resolve(options.GrpcUrl, options.AdvertisedAddress);
        return new SiloEndpoints(
            url,
            shown,
            grpc,
            grpcShown,
            address,
            FreePort.Resolve(options.SiloPort, address),
            options.GatewayPort is { } gateway ? FreePort.Resolve(gateway, address) : 0
        );
    }

    /// <summary>Checks that all ports are free.</summary>
    /// <exception cref="OrleansMl.Contracts.InvalidInputException">A port is in use; the message gives the address.</exception>
    public void RequireFree()
    {
        RequireFree(Url, $"--url ({SiloOptions.Section}:{nameof(SiloOptions.Url)})");
        if (GrpcUrl is not null)
            RequireFree(
                GrpcUrl,
                $"--grpc-url ({SiloOptions.Section}:{nameof(SiloOptions.GrpcUrl)})"
            );
        ListenAddress.RequireFree(
            Address,
            SiloPort,
            $"{SiloOptions.Section}:{nameof(SiloOptions.SiloPort)}"
        );
        ListenAddress.RequireFree(
            Address,
            GatewayPort,
            $"{SiloOptions.Section}:{nameof(SiloOptions.GatewayPort)}"
        );
    }

    private static void RequireFree(string url, string setting)
    {
        var (uri, address) = Parse(url);
        ListenAddress.RequireFree(address, uri.Port, setting);
    }

    private static (Uri Uri, IPAddress Address) Parse(string url)
    {
        var uri = new Uri(url.Replace("://+", "://0.0.0.0", StringComparison.Ordinal));
        return (
            uri,
            uri.Host == "localhost" ? IPAddress.Loopback : IPAddress.Parse(uri.Host.Trim('[', ']'))
        );
    }

    private static (string Url, string Public) Resolve(string configured, string advertised)
    {
        var any = configured.Contains("://+", StringComparison.Ordinal);
        var (uri, listen) = Parse(configured);
        var port = FreePort.Resolve(uri.Port, listen);
        var shown =
            listen.Equals(IPAddress.Any) || listen.Equals(IPAddress.IPv6Any)
                ? advertised
                : uri.Host;
        return (
            any ? $"{uri.Scheme}://+:{port}" : $"{uri.Scheme}://{uri.Host}:{port}",
            $"{uri.Scheme}://{shown}:{port}"
        );
    }
}
