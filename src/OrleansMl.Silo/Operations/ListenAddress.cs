using System.Net;
using System.Net.Sockets;
using OrleansMl.Contracts;

namespace OrleansMl.Silo.Operations;

internal static class ListenAddress
{
    /// <summary>Checks that an address and port are free by binding them briefly.</summary>
    /// <param name="port">The port; 0 is always free.</param>
    /// <param name="setting">The setting to name in the error message.</param>
    /// <exception cref="InvalidInputException">The port is in use, or the OS rejects the address.</exception>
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
                $"{place} is in use by another program. Stop that program, or choose another address with {setting}. If the program is a silo, stop it with 'oml down --data DIR'.",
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
