using System.Net.Sockets;

namespace OrleansMl.Silo.Operations;

/// <summary>Tells the service manager that started this process (systemd, <c>Type=notify</c>) that it is up, so that what is started after it finds it there.</summary>
internal static class ServiceManager
{
    /// <summary>The variable that names the manager's socket.</summary>
    public const string Variable = "NOTIFY_SOCKET";

    /// <summary>Tells it; nothing happens without a manager.</summary>
    /// <exception cref="SocketException">It can't be told.</exception>
    /// <param name="socketPath">The value of <see cref="Variable"/>; <c>@</c> begins a name that is no file.</param>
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
