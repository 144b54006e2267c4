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
/// A thread that watches sockets and goes on itself with whoever waits for one. The runtime's own threads of that kind stay out of it,
/// so that nobody else's sockets (a database driver's, a broker's, those between silos) are touched.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe partial class EpollLoop : RequestThread, IDisposable
{
    private const int MaxEvents = 256;
    private const ulong WakeUp = ulong.MaxValue;

    // epoll_event is packed on x86-64 alone.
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
        // Told once a write: nobody has to read it.
        Register(_wake, NativeSockets.EventIn | NativeSockets.EdgeTriggered, WakeUp);
        new Thread(Run) { IsBackground = true, Name = $"sockets-{number}" }.Start();
    }

    /// <summary>When its connections send what its thread writes.</summary>
    public SendTurn Sends { get; }

    /// <summary>Watches a socket from now on.</summary>
    public void Add(EpollSocket socket, SafeHandle handle)
    {
        lock (_gate)
        {
            if (!_free.TryPop(out var index))
                index = _used++;
            if (index == _sockets.Length)
                Array.Resize(ref _sockets, 2 * index);
            // The number of a place that is used again differs, so that an event of the socket before is known as one.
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

    /// <summary>Tells no more of a socket. Its descriptor is taken out by being closed.</summary>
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

    /// <summary>Ends the thread, after what it is at.</summary>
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

    // Whoever waits for an answer goes on, with a thread or without.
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
        var patience = new LoopSpinTime();
        Enter();
        while (Volatile.Read(ref _stopped) == 0)
        {
            var count = Wait(events, ref patience);
            if (count < 0 && Marshal.GetLastPInvokeError() != NativeSockets.Interrupted)
            {
                // Cannot come of a socket: the loop's own descriptor is wrong.
                LogFailed(_logger, Marshal.GetLastPInvokeErrorMessage());
                break;
            }
            // One alone is not kept waiting.
            if (count > 1)
            {
                burst.Begin();
                Sends.Hold();
            }
            DispatchAll(events, count);
            if (count > 1)
            {
                // Others came while these were read, and go along: one look costs less than a run of their own.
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

    // Looks again for a moment before it sleeps: to wake a thread on an idle core takes as long as a small model's whole request.
    private int Wait(byte* events, ref LoopSpinTime patience)
    {
        if (patience.Begin(Stopwatch.GetTimestamp()))
        {
            do
            {
                var found = NativeSockets.WaitEpoll(_epoll, events, MaxEvents, 0);
                if (found > 0 || !_posted.IsEmpty)
                {
                    patience.Paid();
                    return found;
                }
            } while (patience.Lasts(Stopwatch.GetTimestamp()));
        }
        Interlocked.Exchange(ref _asleep, 1);
        var count = NativeSockets.WaitEpoll(_epoll, events, MaxEvents, _posted.IsEmpty ? -1 : 0);
        Volatile.Write(ref _asleep, 0);
        return count;
    }

    // As many as there are now: what they lead to comes after the sockets' turn.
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
            // Whoever waits keeps his failures to himself; one that does not must not end the others' thread.
            LogEvent(_logger, error);
        }
    }

    private void End(RequestBurst burst)
    {
        try
        {
            // Whoever has his answer already doesn't wait for the others' run.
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
