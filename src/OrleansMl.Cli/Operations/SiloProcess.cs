using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace OrleansMl.Cli.Operations;

/// <summary>Starts silo processes.</summary>
internal static class SiloProcess
{
    /// <summary>Replaces port 0 with a free port.</summary>
    public static Uri WithPort(Uri url)
    {
        if (url.Port != 0)
            return url;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        return new UriBuilder(url) { Port = port }.Uri;
    }

    /// <summary>Starts a child process that inherits this process's output.</summary>
    public static Process StartAttached(IReadOnlyList<string> command) =>
        Process.Start(command[0], command.Skip(1));
}
