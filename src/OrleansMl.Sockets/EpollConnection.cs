using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;

namespace OrleansMl.Sockets;

/// <summary>
/// Connects a socket to the server's pipes. Input is processed on the event loop thread, and output is sent on the thread that writes it. Only
/// continuations delayed by pipe backpressure run on the thread pool.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed partial class EpollConnection
    : DefaultConnectionContext,
        IMemoryPoolFeature,
        ISocketTimes
{
    // Read at least half a pool block, to limit waste. After a full read, expect more data and use a large buffer to save system calls.
    private const int MinRead = 2048;
    private const int LargeRead = 64 * 1024;

    // Maximum consecutive full reads on the loop thread.
    private const int MaxReads = 8;

    private readonly EpollSocket _socket;
    private readonly PipeScheduler _sends;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly PipeWriter _received;
    private readonly PipeReader _toSend;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly TaskCompletionSource _told = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private Task _receiving = Task.CompletedTask;
    private Task _sending = Task.CompletedTask;
    private Exception? _reason;
    private long _sentAt;
    private bool _isShut;

    public EpollConnection(
        EpollSocket socket,
        string id,
        PipeScheduler sends,
        MemoryPool<byte> pool,
        EpollSettings settings,
        TimeProvider time,
        ILogger logger
    )
        : base(id)
    {
        _socket = socket;
        _sends = sends;
        _time = time;
        _logger = logger;
        MemoryPool = pool;
        var input = new Pipe(Options(settings.MaxReadBytes, PipeScheduler.Inline));
        var output = new Pipe(Options(settings.MaxWriteBytes, sends));
        _received = input.Writer;
        _toSend = output.Reader;
        Transport = new SocketPipes(input.Reader, output.Writer);
        Application = new SocketPipes(output.Reader, input.Writer);
        ConnectionClosed = _closed.Token;
        Features.Set<IMemoryPoolFeature>(this);
        Features.Set<ISocketTimes>(this);

        PipeOptions Options(long max, PipeScheduler reader) =>
            new(
                pool,
                readerScheduler: reader,
                writerScheduler: PipeScheduler.ThreadPool,
                pauseWriterThreshold: max,
                resumeWriterThreshold: max / 2,
                useSynchronizationContext: false
            );
    }

    public MemoryPool<byte> MemoryPool { get; }

    public TimeSpan SinceArrival => _socket.SinceArrival;

    public long SentAt => Volatile.Read(ref _sentAt);

    /// <summary>Starts the receive and send loops.</summary>
    public void Start()
    {
        _socket.Watch();
        // Do not inherit the acceptor's execution context.
        using var flow = ExecutionContext.IsFlowSuppressed()
            ? default
            : ExecutionContext.SuppressFlow();
        _receiving = ReceiveAsync();
        _sending = SendAsync();
    }

    // Use the send scheduler, so that callbacks stay in order with the responses.
    public void AfterSending(Action<object?> action, object? state) =>
        _sends.Schedule(action, state);

    public override void Abort(ConnectionAbortedException abortReason)
    {
        Shut(abortReason);
        // The aborting thread may hold locks that the continuation needs.
        ThreadPool.UnsafeQueueUserWorkItem(
            static reader => reader.CancelPendingRead(),
            _toSend,
            preferLocal: false
        );
    }

    public override async ValueTask DisposeAsync()
    {
        await Transport.Input.CompleteAsync();
        await Transport.Output.CompleteAsync();
        await _receiving;
        await _sending;
        _closed.Dispose();
        await base.DisposeAsync();
    }

    private async Task ReceiveAsync()
    {
        Exception? error = null;
        try
        {
            var size = MinRead;
            var full = 0;
            while (true)
            {
                if (size == MinRead)
                {
                    // Rent a buffer only when data is available, so that idle connections hold none.
                    await _socket.Readable.WaitAsync().ConfigureAwait(false);
                    _socket.Readable.Clear();
                }
                if (_socket.IsClosed)
                    break;
                var memory = _received.GetMemory(size);
                var count = _socket.Receive(memory.Span);
                if (count == -NativeSockets.WouldBlock)
                {
                    size = MinRead;
                    continue;
                }
                if (count < 0)
                {
                    error = Failure(-count);
                    break;
                }
                if (count == 0)
                    break;
                _received.Advance(count);
                var isFull = count == memory.Length;
                var result = await _received
                    .FlushAsync(CancellationToken.None)
                    .ConfigureAwait(false);
                if (result.IsCompleted || result.IsCanceled)
                    break;
                size = isFull ? LargeRead : MinRead;
                if (_socket.IsEnding)
                    _socket.Readable.Signal();
                full = isFull ? full + 1 : 0;
                if (full > MaxReads)
                {
                    // Yield, so that a continuous sender cannot starve other connections.
                    full = 0;
                    await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                }
            }
        }
        catch (ObjectDisposedException e)
        {
            error = e;
        }
        catch (Exception e)
        {
            error = e;
            LogFailed(_logger, e, ConnectionId);
        }
        finally
        {
            // A local shutdown reason takes precedence, since it caused any later error.
            await _received.CompleteAsync(Reason ?? error).ConfigureAwait(false);
            ThreadPool.UnsafeQueueUserWorkItem(
                static connection => connection.SignalClosed(),
                this,
                preferLocal: false
            );
            await _told.Task.ConfigureAwait(false);
        }
    }

    private async Task SendAsync()
    {
        Exception? reason = null;
        Exception? unexpected = null;
        try
        {
            while (true)
            {
                var result = await _toSend.ReadAsync(CancellationToken.None).ConfigureAwait(false);
                if (result.IsCanceled)
                    break;
                for (var rest = result.Buffer; !rest.IsEmpty; )
                {
                    Volatile.Write(ref _sentAt, _time.GetTimestamp());
                    var count = _socket.Send(rest);
                    if (count == -NativeSockets.WouldBlock)
                    {
                        _socket.Writable.Clear();
                        // The socket may have become writable before the flag was cleared.
                        count = _socket.Send(rest);
                    }
                    if (count == -NativeSockets.WouldBlock)
                    {
                        await _socket.Writable.WaitAsync().ConfigureAwait(false);
                        continue;
                    }
                    if (count < 0)
                        throw Failure((int)-count);
                    rest = rest.Slice(count);
                }
                _toSend.AdvanceTo(result.Buffer.End);
                if (result.IsCompleted)
                    break;
            }
        }
        catch (ConnectionResetException e)
        {
            reason = e;
        }
        catch (ObjectDisposedException e)
        {
            // The connection was shut down during the wait, and a reason is already set.
            reason = e;
        }
        catch (Exception e)
        {
            unexpected = e;
            reason = e;
            LogFailed(_logger, e, ConnectionId);
        }
        finally
        {
            Shut(reason);
            await _toSend.CompleteAsync(unexpected).ConfigureAwait(false);
            // Unread input must not block shutdown.
            _received.CancelPendingFlush();
        }
    }

    private Exception? Reason
    {
        get
        {
            lock (_gate)
                return _reason;
        }
    }

    // The first reason wins.
    private void Shut(Exception? reason)
    {
        lock (_gate)
        {
            if (_isShut)
                return;
            _isShut = true;
            _reason = reason
                ?? new ConnectionAbortedException("The connection was closed by this server.");
        }
        _socket.Close(reset: reason is not null);
        ThreadPool.UnsafeQueueUserWorkItem(
            static socket => socket.Release(),
            _socket,
            preferLocal: false
        );
    }

    private void SignalClosed()
    {
        try
        {
            _closed.Cancel();
        }
        catch (Exception e)
        {
            LogFailed(_logger, e, ConnectionId);
        }
        finally
        {
            _told.TrySetResult();
        }
    }

    private static IOException Failure(int error) =>
        error is NativeSockets.ConnectionReset or NativeSockets.BrokenPipe
            ? new ConnectionResetException("The peer reset the connection.")
            : new IOException(
                $"The connection failed: {Marshal.GetPInvokeErrorMessage(error)} (error {error})."
            );

    [LoggerMessage(LogLevel.Debug, "Connection {Id} ended")]
    private static partial void LogFailed(ILogger logger, Exception error, string id);
}
