using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Platform;

namespace OrleansMl.Worker.Training;

/// <summary>
/// Runs a worker: connects to the silo, runs one job on the calling thread and reports the outcome. Three dedicated threads receive silo
/// messages, send heartbeats and progress, and exit the process if the silo goes silent, even while the job is stuck in native code.
/// </summary>
internal sealed class WorkerHost(IWorkerJobs jobs, TimeProvider time, Action<int> exitNow)
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(30);
    private readonly object _gate = new();
    private bool _finished;
    private long _lastPing;

    /// <summary>Runs the worker and returns the process exit code.</summary>
    public int Run(string socketPath)
    {
        // Each job has its own connection and threads, so no late message of one job can reach the next.
        var exitCode = RunJob(socketPath);
        while (exitCode is null)
            exitCode = new WorkerHost(jobs, time, exitNow).RunJob(socketPath);
        return exitCode.Value;
    }

    /// <summary>Runs one job. Returns the exit code, or null if the silo may have another job.</summary>
    private int? RunJob(string socketPath)
    {
        // Pipes have no read timeout.
        using var handshake = time.CreateTimer(
            _ => End(WorkerProtocol.ExitOrphaned),
            null,
            HandshakeTimeout,
            Timeout.InfiniteTimeSpan
        );
        try
        {
            using var channel = new WorkerChannel(HostPlatform.Transport.Connect(socketPath));
            channel.Send(
                new WorkerHello
                {
                    Version = WorkerProtocol.Version,
                    ProcessId = Environment.ProcessId,
                }
            );
            if (channel.Receive() is not SiloHello hello)
                return Reject("expected the silo's hello as the first message");
            if (hello.Version != WorkerProtocol.Version)
                return Reject(
                    $"this worker uses protocol version {WorkerProtocol.Version}, but its silo uses version {hello.Version}; install both from the same release"
                );
            handshake.Change(HandshakeTimeout, Timeout.InfiniteTimeSpan);
            if (channel.Receive() is not StartJob start)
                return Reject("expected a job after the silo's hello");
            handshake.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            using var observer = new WorkerObserver(channel);
            using var replies = new SiloReplies(observer);
            Watch(channel, observer, replies, hello);
            Deliver(channel, observer, replies, start.Job);
            Finish();
            return start.Reconnects ? null : WorkerProtocol.ExitDone;
        }
        catch (WorkerProtocolException e)
        {
            return Reject(e.Message);
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            System.Console.Error.WriteLine($"Lost the connection to the silo: {e.Message}");
            return WorkerProtocol.ExitOrphaned;
        }
    }

    // Closing a Windows pipe cancels its pending reads and writes.
    private static bool IsDisconnect(Exception error) =>
        error is IOException or ObjectDisposedException or OperationCanceledException;

    private static int Reject(string reason)
    {
        System.Console.Error.WriteLine($"Protocol error: {reason}.");
        return WorkerProtocol.ExitProtocol;
    }

    private void Deliver(
        WorkerChannel channel,
        WorkerObserver observer,
        SiloReplies replies,
        WorkerJob job
    )
    {
        WorkerMessage last;
        try
        {
            last = new WorkerCompleted
            {
                Outcome = jobs.Run(job, new SiloLink(observer, channel, replies)),
            };
        }
        catch (OperationCanceledException) when (observer.Stop.IsCancellationRequested)
        {
            last = new WorkerFailed
            {
                Kind = WorkerFailureKind.Stopped,
                Message = "Stopped on request.",
            };
        }
        catch (InvalidInputException e)
        {
            last = new WorkerFailed
            {
                Kind = WorkerFailureKind.InvalidInput,
                Message = e.Message,
                Cause = e.Cause,
            };
        }
        catch (Exception e)
            when (e is AcceleratorFailureException or AcceleratorOutOfMemoryException)
        {
            System.Console.Error.WriteLine(e);
            last = new WorkerFailed
            {
                Kind =
                    e is AcceleratorFailureException
                        ? WorkerFailureKind.DeviceError
                        : WorkerFailureKind.OutOfMemory,
                Message = e.Message,
            };
        }
        catch (Exception e)
        {
            System.Console.Error.WriteLine(e);
            last = new WorkerFailed
            {
                Kind = DiskSpace.IsFull(e) ? WorkerFailureKind.DiskFull : WorkerFailureKind.Error,
                Message = $"{e.GetType().Name}: {e.Message}",
            };
        }
        observer.Flush();
        channel.Send(last);
    }

    private void Watch(
        WorkerChannel channel,
        WorkerObserver observer,
        SiloReplies replies,
        SiloHello hello
    )
    {
        Volatile.Write(ref _lastPing, time.GetTimestamp());
        StartThread("silo", () => ReceiveLoop(channel, observer, replies));
        StartThread("watchdog", () => WatchPings(hello));
        StartThread("heartbeat", () => Beat(channel, observer, hello));
    }

    private static void StartThread(string name, Action body) =>
        new Thread(() => body()) { IsBackground = true, Name = name }.Start();

    private void ReceiveLoop(WorkerChannel channel, WorkerObserver observer, SiloReplies replies)
    {
        try
        {
            while (channel.Receive() is { } message)
            {
                switch (message)
                {
                    case WorkerPing:
                        Volatile.Write(ref _lastPing, time.GetTimestamp());
                        break;
                    case StopTraining:
                        observer.RequestStop();
                        break;
                    case HandOverTraining:
                        observer.RequestHandOver();
                        break;
                    case JobMessage:
                        replies.Add(message);
                        break;
                    default:
                        End(WorkerProtocol.ExitProtocol);
                        break;
                }
            }
            End(WorkerProtocol.ExitOrphaned);
        }
        catch (WorkerProtocolException)
        {
            End(WorkerProtocol.ExitProtocol);
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            End(WorkerProtocol.ExitOrphaned);
        }
    }

    private void WatchPings(SiloHello hello)
    {
        var timeout = TimeSpan.FromSeconds(hello.PingTimeoutSeconds);
        var interval = timeout / 10;
        var before = time.GetTimestamp();
        while (!WaitForFinish(interval))
        {
            var now = time.GetTimestamp();
            // The second condition means that this process was suspended. Pings buffered in the meantime do not prove that the lease is valid.
            if (
                time.GetElapsedTime(Volatile.Read(ref _lastPing), now) > timeout
                || time.GetElapsedTime(before, now) > timeout
            )
                End(WorkerProtocol.ExitSilent);
            before = now;
        }
    }

    private void Beat(WorkerChannel channel, WorkerObserver observer, SiloHello hello)
    {
        var beat = TimeSpan.FromSeconds(hello.HeartbeatSeconds);
        var interval = TimeSpan.FromSeconds(
            Math.Min(hello.ProgressSeconds, hello.HeartbeatSeconds)
        );
        var last = time.GetTimestamp();
        try
        {
            do
            {
                observer.Flush();
                if (time.GetElapsedTime(last) < beat)
                    continue;
                last = time.GetTimestamp();
                channel.Send(
                    new WorkerHeartbeat
                    {
                        ResidentBytes = Environment.WorkingSet,
                        Step = observer.Step,
                        Activity = observer.Activity,
                    }
                );
            } while (!WaitForFinish(interval));
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            End(WorkerProtocol.ExitOrphaned);
        }
    }

    private void End(int code)
    {
        // After the outcome was sent, the silo closing the socket is the normal end.
        if (!WaitForFinish(TimeSpan.Zero))
            exitNow(code);
    }

    private void Finish()
    {
        lock (_gate)
        {
            _finished = true;
            Monitor.PulseAll(_gate);
        }
    }

    private bool WaitForFinish(TimeSpan atMost)
    {
        lock (_gate)
        {
            if (!_finished)
                Monitor.Wait(_gate, atMost);
            return _finished;
        }
    }
}
