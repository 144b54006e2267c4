using System.IO.Pipes;

namespace OrleansMl.Platform;

/// <summary>Always keeps one unconnected instance of a pipe, which serves as the backlog does for a socket.</summary>
internal sealed class NamedPipeListener(string name) : ILocalListener
{
    // On a synchronous Windows handle, a pending read blocks every write.
    public const PipeOptions Options = PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly;

    // Without a buffer, two ends that both begin by writing would deadlock.
    private const int BufferBytes = 128 << 10;

    private readonly Lock _gate = new();
    private NamedPipeServerStream _next = Create(name);
    private bool _isDisposed;

    public async Task<Stream> AcceptAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _next.WaitForConnectionAsync(cancellationToken);
        }
        catch (IOException)
        {
            // The client has left, and the instance cannot be used again.
            await TakeNext().DisposeAsync();
            throw;
        }
        return TakeNext();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _next.Dispose();
        }
    }

    private NamedPipeServerStream TakeNext()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var taken = _next;
            _next = Create(name);
            return taken;
        }
    }

    private static NamedPipeServerStream Create(string name) =>
        new(
            name,
            PipeDirection.InOut,
            NamedPipeServerStream.MaxAllowedServerInstances,
            PipeTransmissionMode.Byte,
            Options,
            BufferBytes,
            BufferBytes
        );
}
