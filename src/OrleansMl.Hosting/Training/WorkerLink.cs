using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Training;

/// <summary>The silo's end of one worker's socket: listens on a path that only this user can reach, and takes one connection per job.</summary>
internal sealed class WorkerLink(string path) : IDisposable
{
    private readonly ILocalListener _listener = HostPlatform.Transport.Listen(path);
    private WorkerChannel? _channel;

    /// <summary>The socket path.</summary>
    public string Path { get; } = path;

    public WorkerChannel Channel =>
        _channel ?? throw new InvalidOperationException("No worker has connected yet.");

    /// <summary>Waits for the worker and exchanges hellos.</summary>
    /// <exception cref="WorkerProtocolException">The peer is not a worker of this version.</exception>
    public async Task ConnectAsync(SiloHello hello, CancellationToken cancellationToken)
    {
        var stream = await _listener.AcceptAsync(cancellationToken);
        _channel?.Dispose();
        _channel = new WorkerChannel(stream);
        await _channel.SendAsync(hello, cancellationToken);
        if (await _channel.ReceiveAsync(cancellationToken) is not WorkerHello response)
            throw new WorkerProtocolException(
                "The worker's first message was not the expected hello message."
            );
        if (response.Version != WorkerProtocol.Version)
            throw new WorkerProtocolException(
                $"The worker uses protocol version {response.Version}, but this silo uses {WorkerProtocol.Version}: install both from the same release."
            );
    }

    /// <summary>Waits until the worker that was just started connects.</summary>
    /// <param name="options">Supplies the timeout.</param>
    /// <param name="kill">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The worker exited before connecting.</exception>
    /// <exception cref="TimeoutException">The worker did not connect in time.</exception>
    public async Task ConnectAsync(
        WorkerProcess process,
        WorkerOptions options,
        CancellationToken kill
    )
    {
        var hello = new SiloHello
        {
            Version = WorkerProtocol.Version,
            PingTimeoutSeconds = options.PingTimeoutSeconds,
            HeartbeatSeconds = options.HeartbeatSeconds,
            ProgressSeconds = options.ProgressSeconds,
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(kill);
        limit.CancelAfter(TimeSpan.FromSeconds(options.StartTimeoutSeconds));
        var connected = ConnectAsync(hello, limit.Token);
        if (await Task.WhenAny(connected, process.Exited) != connected)
        {
            await limit.CancelAsync();
            throw new InvalidOperationException(
                $"The worker process {process.ExitDescription} before it connected."
            );
        }
        try
        {
            await connected;
        }
        catch (OperationCanceledException e) when (!kill.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"The worker process did not connect within {options.StartTimeoutSeconds} s (Workers:StartTimeoutSeconds).",
                e
            );
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _channel?.Dispose();
        _listener.Dispose();
        File.Delete(Path);
    }
}
