using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Sockets;

/// <summary>A Kestrel transport that processes requests on its epoll threads. Linux only; other addresses keep the default transport.</summary>
[SupportedOSPlatform("linux")]
internal sealed class EpollTransport(
    EpollSettings settings,
    IMemoryPoolFactory<byte> pools,
    TimeProvider time,
    ILogger<EpollTransport> logger
) : IConnectionListenerFactory, IConnectionListenerFactorySelector, IDisposable
{
    private readonly Lock _gate = new();
    private EpollQueue[] _queues = [];
    private bool _disposed;

    public bool CanBind(EndPoint endpoint) =>
        endpoint is IPEndPoint or UnixDomainSocketEndPoint && settings.Takes(endpoint);

    public ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    )
    {
        Socket socket;
        try
        {
            // Reuse the framework's handling of dual-stack sockets, address reuse and socket files.
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }
        try
        {
            // Sets the kernel's non-blocking flag, not just the managed one.
            socket.Blocking = false;
            socket.Listen(settings.Backlog);
            return new(new EpollListener(socket, Queues(), settings, time, logger));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
            foreach (var queue in _queues)
                queue.Dispose();
            _queues = [];
        }
    }

    // The threads start when the first address is bound.
    private EpollQueue[] Queues()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_queues.Length == 0)
                _queues =
                [
                    .. Enumerable
                        .Range(0, settings.Threads)
                        .Select(i => new EpollQueue(new EpollLoop(i, logger), pools.Create())),
                ];
            return _queues;
        }
    }
}
