using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace OrleansMl.Silo.Operations;

/// <summary>Picks a free port when the configured port is 0. Orleans and the published metadata need the number before anything listens.</summary>
internal static class FreePort
{
    // Stay below the ephemeral range, where an outgoing connection could take the port before the silo binds it.
    private const int MinPort = 10_240;
    private const int MaxPort = 32_767;
    private const int MaxAttempts = 100;

    private static readonly ConcurrentBag<Socket> Reservations = [];

    /// <summary>The port, or a free one for 0.</summary>
    public static int Resolve(int port, IPAddress address)
    {
        if (port != 0)
            return port;
        for (var i = 0; i < MaxAttempts; i++)
        {
            try
            {
                return Reserve(
                    Listen(address, RandomNumberGenerator.GetInt32(MinPort, MaxPort + 1))
                );
            }
            catch (SocketException e)
                when (e.SocketErrorCode
                        is SocketError.AddressAlreadyInUse
                            or SocketError.AccessDenied
                )
            {
                // The port is taken, or reserved by Windows; try another.
            }
        }
        return Listen(address, 0);
    }

    /// <summary>
    /// Seconds pass before the silo listens, and another silo that starts meanwhile could choose the same port. The UDP port of the same
    /// number serves as a lock between silos: nothing is read from it, and the system releases it when the process ends.
    /// </summary>
    private static int Reserve(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        Reservations.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        return port;
    }

    private static int Listen(IPAddress address, int port)
    {
        using var listener = new TcpListener(address, port);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
