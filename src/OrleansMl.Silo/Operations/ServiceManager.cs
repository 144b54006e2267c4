using System.Net.Sockets;

namespace OrleansMl.Silo.Operations;

/// <summary>Signals readiness to systemd (<c>Type=notify</c>), so that dependent services start once the silo is up.</summary>
internal static class ServiceManager
{
    /// <summary>The variable that names the manager's socket.</summary>
    public const string Variable = "NOTIFY_SOCKET";

    /// <summary>Sends the readiness notification. Does nothing without a service manager.</summary>
    /// <exception cref="SocketException">The notification could not be sent.</exception>
    /// <param name="socketPath">The value of <see cref="Variable"/>. A leading <c>@</c> denotes an abstract socket.</param>
    public static void NotifyReady(string? socketPath)
    {
        if (string.IsNullOrEmpty(socketPath))
            return;
        var name = socketPath[0] == '@' ? '\0' + socketPath[1..] : socketPath;
        using var socket = new Socket(
            AddressFamily.Unix,
            SocketType.Dgram,
            ProtocolType.Unspecified
        );
        socket.SendTo("READY=1"u8, new UnixDomainSocketEndPoint(name));
    }
}
