using System.Net;
using System.Net.Sockets;

namespace OrleansMl.Install.Tests;

/// <summary>A TCP proxy to a local port. While it is cut, it holds all bytes back, as a network does that drops packets.</summary>
internal sealed class DatabaseLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private volatile TaskCompletionSource _open = new();

    public DatabaseLink(int target)
    {
        _open.SetResult();
        _listener.Start();
        _ = AcceptAsync(target, _stop.Token);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Cut() => _open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Restore() => _open.SetResult();

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _listener.Dispose();
    }

    private async Task AcceptAsync(int target, CancellationToken stop)
    {
        while (true)
            _ = ConnectAsync(await _listener.AcceptSocketAsync(stop), target, stop);
    }

    private async Task ConnectAsync(Socket client, int target, CancellationToken stop)
    {
        using var accepted = client;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await _open.Task.WaitAsync(stop);
        await server.ConnectAsync(IPAddress.Loopback, target, stop);
        await Task.WhenAny(CopyAsync(client, server, stop), CopyAsync(server, client, stop));
    }

    private async Task CopyAsync(Socket from, Socket to, CancellationToken stop)
    {
        var buffer = new byte[1 << 16];
        try
        {
            while (await from.ReceiveAsync(buffer, stop) is > 0 and var count)
            {
                await _open.Task.WaitAsync(stop);
                await to.SendAsync(buffer.AsMemory(0, count), stop);
            }
        }
        finally
        {
            await _open.Task.WaitAsync(stop);
        }
    }
}
