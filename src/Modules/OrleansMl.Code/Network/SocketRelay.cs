using System.Net;
using System.Net.Sockets;

namespace OrleansMl.Code.Network;

/// <summary>Forwards every connection that arrives at one endpoint to a fixed target, until it is disposed.</summary>
internal sealed class SocketRelay : IDisposable
{
    // Further connections wait in the kernel's queue, so that code cannot use up the silo's file descriptors.
    private const int MaxConnections = 512;

    private readonly CancellationTokenSource _stop = new();
    private readonly Socket _listener;
    private readonly EndPoint _target;

    /// <exception cref="SocketException">The endpoint is in use.</exception>
    public SocketRelay(EndPoint listen, EndPoint target)
    {
        _listener = CreateSocket(listen);
        _target = target;
        try
        {
            _listener.Bind(listen);
            _listener.Listen();
        }
        catch
        {
            Dispose();
            throw;
        }

        var stop = _stop.Token;
        Completion = Task.Run(() => AcceptAsync(stop), CancellationToken.None);
    }

    /// <summary>Completes when the relay no longer accepts connections.</summary>
    public Task Completion { get; }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _listener.Dispose();
    }

    private static Socket CreateSocket(EndPoint endPoint) =>
        endPoint is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    private static bool IsClosed(Exception error) =>
        error
            is SocketException
                or IOException
                or OperationCanceledException
                or ObjectDisposedException;

    private async Task AcceptAsync(CancellationToken stop)
    {
        List<Task> open = [];
        try
        {
            while (true)
            {
                if (open.Count >= MaxConnections)
                    await Task.WhenAny(open);
                open.RemoveAll(connection => connection.IsCompleted);
                open.Add(ForwardAsync(await _listener.AcceptAsync(stop), stop));
            }
        }
        catch (Exception error) when (IsClosed(error))
        {
            // Completion reports the end.
        }
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken stop)
    {
        using var client = accepted;
        using var server = CreateSocket(_target);
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            await server.ConnectAsync(_target, stop);
            await Task.WhenAll(
                CopyAsync(client, server, broken),
                CopyAsync(server, client, broken)
            );
        }
        catch (Exception error) when (IsClosed(error))
        {
            // The client sees its connection close.
        }
    }

    private static async Task CopyAsync(
        Socket source,
        Socket target,
        CancellationTokenSource broken
    )
    {
        await using var input = new NetworkStream(source);
        await using var output = new NetworkStream(target);
        try
        {
            await input.CopyToAsync(output, broken.Token);
            target.Shutdown(SocketShutdown.Send);
        }
        catch (Exception error) when (IsClosed(error))
        {
            await broken.CancelAsync();
        }
    }
}
