using System.Net.Sockets;

namespace OrleansMl.Platform;

internal sealed class UnixSocketTransport : ILocalTransport
{
    public ILocalListener Listen(string path)
    {
        var socket = CreateSocket();
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(path));
            socket.Listen(1);
            return new Listener(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public Stream Connect(string path)
    {
        var socket = CreateSocket();
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException(e.Message, e);
        }
    }

    private static Socket CreateSocket() =>
        new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private sealed class Listener(Socket socket) : ILocalListener
    {
        public async Task<Stream> AcceptAsync(CancellationToken cancellationToken) =>
            new NetworkStream(await socket.AcceptAsync(cancellationToken), ownsSocket: true);

        // This also deletes the socket's file.
        public void Dispose() => socket.Dispose();
    }
}
