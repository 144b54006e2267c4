using System.Net;
using System.Net.Sockets;
using OrleansMl.Contracts;

namespace OrleansMl.Silo.Operations;

/// <summary>Where a process is about to listen.</summary>
internal static class ListenAddress
{
    /// <summary>Makes sure that it can, by doing so for a moment.</summary>
    /// <param name="address">The address.</param>
    /// <param name="port">The port; 0 is always free.</param>
    /// <param name="setting">What says another one, for the error.</param>
    /// <exception cref="InvalidInputException">Another program listens there, or the system refuses the address.</exception>
    public static void RequireFree(IPAddress address, int port, string setting)
    {
        var place = new IPEndPoint(address, port);
        try
        {
            using var listener = new TcpListener(place);
            listener.Start();
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new InvalidInputException(
                $"{place} is in use by another program. Stop that program, or choose another address with {setting}. If the program is a silo, stop it with 'oml down'.",
                e
            );
        }
        catch (SocketException e)
        {
            throw new InvalidInputException(
                $"Cannot listen on {place}: {e.Message}. Choose another address with {setting}.",
                e
            );
        }
    }
}
