using System.Buffers;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Sockets;

/// <summary>A socket on an event loop. Readiness is latched until the owner consumes it, so the socket is registered only once.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class EpollSocket(SafeHandle handle, EpollLoop loop)
{
    private const uint Reading =
        NativeSockets.EventIn
        | NativeSockets.EventPeerClosed
        | NativeSockets.EventHangUp
        | NativeSockets.EventError;
    private const uint Writing =
        NativeSockets.EventOut | NativeSockets.EventHangUp | NativeSockets.EventError;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private int _closed;

    // The kernel's receive timestamp in nanoseconds since the Unix epoch, or 0 if unknown.
    private long _arrival;

    public Readiness Readable { get; } = new();

    public Readiness Writable { get; } = new();

    /// <summary>The socket's epoll token, which a loop never reuses.</summary>
    public ulong Token { get; set; }

    /// <summary>Whether the peer closed its side or the connection failed. No further event follows, so the socket must be read to the end.</summary>
    public bool IsEnding { get; private set; }

    public bool IsClosed => Volatile.Read(ref _closed) != 0;

    /// <summary>The time since the last received data arrived from the network, or zero if unknown.</summary>
    public TimeSpan SinceArrival
    {
        get
        {
            var arrival = Volatile.Read(ref _arrival);
            if (arrival == 0)
                return default;
            // Kernel timestamps use the system clock, not the injected one. It may have been adjusted since.
            var waited =
                TimeProvider.System.GetUtcNow()
                - DateTimeOffset.UnixEpoch
                - TimeSpan.FromTicks(arrival / TimeSpan.NanosecondsPerTick);
            return waited < TimeSpan.Zero || waited > LongestWait ? default : waited;
        }
    }

    /// <summary>Registers the socket with its loop.</summary>
    public void Watch()
    {
        // Without kernel timestamps, requests are timed from when they are read.
        var on = 1;
        _ = NativeSockets.SetOption(
            handle,
            NativeSockets.LevelSocket,
            NativeSockets.OptionArrival,
            &on,
            sizeof(int)
        );
        loop.Add(this, handle);
    }

    /// <summary>Handles epoll events on the loop thread.</summary>
    public void OnEvents(uint events)
    {
        if ((events & (Reading & ~NativeSockets.EventIn)) != 0)
            IsEnding = true;
        if ((events & Reading) != 0)
            Readable.Signal();
        if ((events & Writing) != 0)
            Writable.Signal();
    }

    /// <summary>Receives without blocking.</summary>
    /// <returns>The bytes received, 0 at end of stream, or the negated errno.</returns>
    public int Receive(Span<byte> buffer)
    {
        while (true)
        {
            nint count;
            NativeSockets.Arrival arrival = default;
            fixed (byte* start = buffer)
            {
                var part = new NativeSockets.Part { Start = start, Length = (nuint)buffer.Length };
                var message = new NativeSockets.Message
                {
                    Parts = &part,
                    PartCount = 1,
                    Control = &arrival,
                    ControlLength = (nuint)sizeof(NativeSockets.Arrival),
                };
                count = NativeSockets.ReceiveMessage(handle, &message, NativeSockets.DoNotWait);
            }
            if (count >= 0)
            {
                Volatile.Write(
                    ref _arrival,
                    arrival.Type == NativeSockets.OptionArrival && sizeof(nuint) == sizeof(long)
                        ? arrival.Seconds * NanosecondsPerSecond + arrival.Nanoseconds
                        : 0
                );
                return (int)count;
            }
            var error = Marshal.GetLastPInvokeError();
            if (error != NativeSockets.Interrupted)
                return -error;
        }
    }

    /// <summary>Sends as much as possible without blocking.</summary>
    /// <returns>The bytes sent, or the negated errno.</returns>
    public long Send(in ReadOnlySequence<byte> buffer)
    {
        while (true)
        {
            var count = buffer.IsSingleSegment ? SendOne(buffer.FirstSpan) : SendMany(buffer);
            if (count >= 0)
                return count;
            var error = Marshal.GetLastPInvokeError();
            if (error != NativeSockets.Interrupted)
                return -error;
        }
    }

    /// <summary>Unregisters and closes the socket once any system call in progress ends. Idempotent. Call <see cref="Release"/> to wake waiters.</summary>
    /// <param name="reset">Whether to reset the connection instead of closing it gracefully.</param>
    public void Close(bool reset)
    {
        if (Interlocked.Exchange(ref _closed, 1) != 0)
            return;
        loop.Remove(this);
        if (handle is SocketHandle)
        {
            if (reset)
            {
                var linger = stackalloc int[] { 1, 0 };
                _ = NativeSockets.SetOption(
                    handle,
                    NativeSockets.LevelSocket,
                    NativeSockets.OptionLinger,
                    linger,
                    2 * sizeof(int)
                );
            }
            else
            {
                // Fails harmlessly if the peer is already gone.
                _ = NativeSockets.Shutdown(handle, NativeSockets.ShutdownBoth);
            }
        }
        handle.Dispose();
    }

    /// <summary>Wakes waiters so that they see the closed socket.</summary>
    public void Release()
    {
        Readable.Signal();
        Writable.Signal();
    }

    private nint SendOne(ReadOnlySpan<byte> buffer)
    {
        fixed (byte* start = buffer)
            return NativeSockets.Send(
                handle,
                start,
                (nuint)buffer.Length,
                NativeSockets.DoNotWait | NativeSockets.NoSignal
            );
    }

    private nint SendMany(in ReadOnlySequence<byte> buffer)
    {
        var parts = stackalloc NativeSockets.Part[NativeSockets.MaxParts];
        // Disposing an unused pin is a no-op.
        var pins = new PinArray();
        var count = 0;
        try
        {
            foreach (var memory in buffer)
            {
                if (count == NativeSockets.MaxParts)
                    break;
                if (memory.IsEmpty)
                    continue;
                var pin = memory.Pin();
                pins[count] = pin;
                parts[count++] = new()
                {
                    Start = (byte*)pin.Pointer,
                    Length = (nuint)memory.Length,
                };
            }
            var message = new NativeSockets.Message { Parts = parts, PartCount = (nuint)count };
            return NativeSockets.SendMessage(
                handle,
                &message,
                NativeSockets.DoNotWait | NativeSockets.NoSignal
            );
        }
        finally
        {
            for (var i = 0; i < count; i++)
                pins[i].Dispose();
        }
    }

    [System.Runtime.CompilerServices.InlineArray(NativeSockets.MaxParts)]
    private struct PinArray
    {
        private MemoryHandle _first;
    }
}
