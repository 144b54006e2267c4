using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Sockets;

/// <summary>
/// An epoll thread that runs socket continuations inline. It is separate from the runtime's socket threads, so other sockets (database, broker,
/// silo-to-silo) are unaffected.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe partial class EpollLoop : RequestThread, IDisposable
{
    private const int MaxEvents = 256;
    private const ulong WakeUp = ulong.MaxValue;

    // epoll_event is packed only on x86-64.
    private static readonly int Offset =
        RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly ILogger _logger;
    private readonly SocketHandle _epoll;
    private readonly SocketHandle _wake;
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _posted = new();
    private readonly Lock _gate = new();
    private readonly Stack<int> _free = new();
    private EpollSocket?[] _sockets = new EpollSocket?[64];
    private uint _generation;
    private int _used;
    private int _stopped;
    private int _asleep;
    private int _ended;

    public EpollLoop(int number, ILogger logger)
    {
        Sends = new(this);
        _logger = logger;
        _epoll = new(Check(NativeSockets.CreateEpoll(NativeSockets.CloseOnExec)));
        _wake = new(
            Check(
                NativeSockets.CreateEvent(0, NativeSockets.CloseOnExec | NativeSockets.NonBlocking)
            )
        );
        // Edge-triggered: each write raises one event, so the descriptor never needs reading.
        Register(_wake, NativeSockets.EventIn | NativeSockets.EdgeTriggered, WakeUp);
        new Thread(Run) { IsBackground = true, Name = $"sockets-{number}" }.Start();
    }

    /// <summary>Schedules the sends of data written on this thread.</summary>
    public SendTurn Sends { get; }

    /// <summary>Registers a socket.</summary>
    public void Add(EpollSocket socket, SafeHandle handle)
    {
        lock (_gate)
        {
            if (!_free.TryPop(out var index))
                index = _used++;
            if (index == _sockets.Length)
                Array.Resize(ref _sockets, 2 * index);
            // The generation identifies stale events for the previous socket at a reused index.
            socket.Token = (ulong)(++_generation & int.MaxValue) << 32 | (uint)index;
            Volatile.Write(ref _sockets[index], socket);
        }
        try
        {
            Register(
                handle,
                NativeSockets.EventIn
                    | NativeSockets.EventOut
                    | NativeSockets.EventPeerClosed
                    | NativeSockets.EdgeTriggered,
                socket.Token
            );
        }
        catch
        {
            Remove(socket);
            throw;
        }
    }

    /// <summary>Stops dispatching a socket's events. Closing its descriptor removes it from epoll.</summary>
    public void Remove(EpollSocket socket)
    {
        lock (_gate)
        {
            var index = (int)(uint)socket.Token;
            if (_sockets[index] != socket)
                return;
            _sockets[index] = null;
            _free.Push(index);
        }
    }

    /// <summary>Stops the thread after its current work.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _stopped, 1) == 0)
            Wake();
    }

    public override void Post(IThreadPoolWorkItem work)
    {
        _posted.Enqueue(work);
        // Either this sees that the thread sleeps or has ended, or the thread sees the work before it does.
        if (Interlocked.Exchange(ref _asleep, 0) != 0)
            Wake();
        if (Volatile.Read(ref _ended) != 0)
            Abandon();
    }

    private void Wake()
    {
        ulong one = 1;
        _ = NativeSockets.Write(_wake, (byte*)&one, sizeof(ulong));
    }

    // Moves posted work to the thread pool, so that it completes without the loop.
    private void Abandon()
    {
        while (_posted.TryDequeue(out var work))
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
    }

    private void Register(SafeHandle handle, uint events, ulong token)
    {
        var request = stackalloc byte[Offset + sizeof(ulong)];
        Unsafe.WriteUnaligned(request, events);
        Unsafe.WriteUnaligned(request + Offset, token);
        Check(NativeSockets.ControlEpoll(_epoll, NativeSockets.ControlAdd, handle, request));
    }

    private void Run()
    {
        var events = stackalloc byte[MaxEvents * (Offset + sizeof(ulong))];
        var burst = new RequestBurst();
        var spinTime = new LoopSpinTime();
        Enter();
        while (Volatile.Read(ref _stopped) == 0)
        {
            var count = Wait(events, ref spinTime);
            if (count < 0 && Marshal.GetLastPInvokeError() != NativeSockets.Interrupted)
            {
                // Not a socket error: the epoll descriptor itself is invalid.
                LogFailed(_logger, Marshal.GetLastPInvokeErrorMessage());
                break;
            }
            // A single event is never delayed for batching.
            if (count > 1)
            {
                burst.Begin();
                Sends.Hold();
            }
            DispatchAll(events, count);
            if (count > 1)
            {
                // Poll again to batch requests that just arrived, which is cheaper than a separate run.
                if (burst.Work.Count > 0)
                    DispatchAll(events, NativeSockets.WaitEpoll(_epoll, events, MaxEvents, 0));
                End(burst);
            }
            Answer();
        }
        Interlocked.Exchange(ref _ended, 1);
        Abandon();
        _epoll.Dispose();
        _wake.Dispose();
    }

    private void DispatchAll(byte* events, int count)
    {
        var size = Offset + sizeof(ulong);
        for (var i = 0; i < count; i++)
            Dispatch(
                Unsafe.ReadUnaligned<ulong>(events + i * size + Offset),
                Unsafe.ReadUnaligned<uint>(events + i * size)
            );
    }

    // Spins briefly before sleeping. Waking a thread on an idle core takes as long as an entire request to a small model.
    private int Wait(byte* events, ref LoopSpinTime spinTime)
    {
        if (spinTime.Begin(Stopwatch.GetTimestamp()))
        {
            do
            {
                var found = NativeSockets.WaitEpoll(_epoll, events, MaxEvents, 0);
                if (found > 0 || !_posted.IsEmpty)
                {
                    spinTime.RecordHit();
                    return found;
                }
            } while (spinTime.ShouldSpin(Stopwatch.GetTimestamp()));
        }
        Interlocked.Exchange(ref _asleep, 1);
        var count = NativeSockets.WaitEpoll(_epoll, events, MaxEvents, _posted.IsEmpty ? -1 : 0);
        Volatile.Write(ref _asleep, 0);
        return count;
    }

    // Runs only the items queued now. Work that they post waits until after the next poll.
    private void Answer()
    {
        var left = _posted.Count;
        if (left > 1)
            Sends.Hold();
        for (; left > 0 && _posted.TryDequeue(out var work); left--)
        {
            try
            {
                work.Execute();
            }
            catch (Exception error)
            {
                LogEvent(_logger, error);
            }
        }
        Sends.Release();
    }

    private void Dispatch(ulong token, uint events)
    {
        if (token == WakeUp)
            return;
        var socket = Volatile.Read(ref Volatile.Read(ref _sockets)[(int)(uint)token]);
        if (socket is null || socket.Token != token)
            return;
        try
        {
            socket.OnEvents(events);
        }
        catch (Exception error)
        {
            // Continuations should handle their own errors. One that does not must not kill the shared thread.
            LogEvent(_logger, error);
        }
    }

    private void End(RequestBurst burst)
    {
        try
        {
            // Send finished responses before running the batch.
            Sends.Release();
            Sends.Hold();
            burst.End();
        }
        catch (Exception error)
        {
            LogEvent(_logger, error);
        }
        Sends.Release();
    }

    private static int Check(int result) =>
        result >= 0
            ? result
            : throw new Win32Exception(
                Marshal.GetLastPInvokeError(),
                $"Could not create the socket event loop: {Marshal.GetLastPInvokeErrorMessage()}."
            );

    [LoggerMessage(LogLevel.Critical, "A socket polling thread stopped: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Error, "A socket event was not handled")]
    private static partial void LogEvent(ILogger logger, Exception error);
}
