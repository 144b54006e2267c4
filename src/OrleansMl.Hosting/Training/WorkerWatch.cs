using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training;

/// <summary>Pings a worker and kills it on missed heartbeats, inactivity or excessive memory use.</summary>
internal sealed partial class WorkerWatch(
    SupervisorServices services,
    string slot,
    WorkerChannel channel,
    WorkerProcess process,
    Action<AttemptVerdict> kill
)
{
    private readonly WorkerOptions _options = services.Options;
    private readonly TimeProvider _time = services.Time;
    private readonly ILogger _logger = services.Logger;
    private long _lastMessageAt = services.Time.GetTimestamp();
    private long _activeAt = services.Time.GetTimestamp();
    private long _activity = -1;
    private volatile bool _paused;

    public void RecordMessage(WorkerMessage message)
    {
        var now = _time.GetTimestamp();
        Volatile.Write(ref _lastMessageAt, now);
        if (message is WorkerHeartbeat beat && beat.Activity == _activity)
            return;
        if (message is WorkerHeartbeat { Activity: var activity })
            _activity = activity;
        Volatile.Write(ref _activeAt, now);
    }

    /// <summary>Suspends liveness checks while the silo is not reading messages.</summary>
    public void Pause() => _paused = true;

    /// <summary>Resumes liveness checks.</summary>
    public void Resume()
    {
        Restart(_time.GetTimestamp());
        _paused = false;
    }

    /// <summary>Watches until cancelled; never throws.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var interval = TimeSpan.FromSeconds(_options.PingSeconds);
        using var timer = new PeriodicTimer(interval, _time);
        var before = _time.GetTimestamp();
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                await channel.SendAsync(new WorkerPing(), cancellationToken);
                var now = _time.GetTimestamp();
                // This process was suspended or starved, so worker messages may be unread. Restart the timeouts.
                if (_time.GetElapsedTime(before, now) > interval * 3)
                    Restart(now);
                before = now;
                if (GetVerdict(now) is { } verdict)
                {
                    kill(verdict);
                    return;
                }
            }
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The worker or session ended. The message reader handles that.
            LogPingsEnded(slot, e.GetType().Name);
        }
    }

    private AttemptVerdict? GetVerdict(long now)
    {
        var resident = process.ResidentBytes;
        SiloTelemetry.ResidentBytes.Record(
            resident,
            new KeyValuePair<string, object?>("slot", slot)
        );
        if (resident > services.MemoryLimitBytes)
            return new AttemptVerdict(
                AttemptOutcome.OutOfMemory,
                $"The worker uses {resident} bytes of memory, above its limit of {services.MemoryLimitBytes} (Workers:MemoryLimitBytes). Raise the limit, or train with smaller batches or fewer rows."
            );
        if (_paused)
            return null;
        var silence = _time.GetElapsedTime(Volatile.Read(ref _lastMessageAt), now);
        if (silence > TimeSpan.FromSeconds(_options.HeartbeatTimeoutSeconds))
            return new AttemptVerdict(
                AttemptOutcome.Hung,
                $"The worker sent nothing for {silence.TotalSeconds:F0} s (Workers:HeartbeatTimeoutSeconds)."
            );
        var stall = _time.GetElapsedTime(Volatile.Read(ref _activeAt), now);
        return stall > TimeSpan.FromSeconds(_options.StallTimeoutSeconds)
            ? new AttemptVerdict(
                AttemptOutcome.Hung,
                $"The worker completed no training step and reported no progress for {stall.TotalSeconds:F0} s (Workers:StallTimeoutSeconds)."
            )
            : null;
    }

    private void Restart(long now)
    {
        Volatile.Write(ref _lastMessageAt, now);
        Volatile.Write(ref _activeAt, now);
    }

    [LoggerMessage(LogLevel.Debug, "Slot {Slot}: no more pings to its worker ({Reason})")]
    private partial void LogPingsEnded(string slot, string reason);
}
