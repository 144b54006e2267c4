using System.Collections.Concurrent;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Events;

/// <summary>Reports the Orleans streams that wait for a topic or have lost items. Thread-safe.</summary>
internal sealed partial class StreamHealth : IDisposable
{
    private static readonly TimeSpan LossShownFor = TimeSpan.FromHours(1);
    private static readonly TimeSpan WaitShownFor = TimeSpan.FromSeconds(20);

    // An observer is created without a container, so it reports to every silo of its process.
    private static readonly ConcurrentDictionary<StreamHealth, bool> s_instances = new();

    private readonly ConcurrentDictionary<
        (string Topic, string? Cause),
        (string Text, DateTimeOffset End)
    > _problems = new();
    private readonly ConcurrentDictionary<string, DateTimeOffset> _waitingSince = new(
        StringComparer.Ordinal
    );
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    public StreamHealth(TimeProvider time, ILogger<StreamHealth> logger)
    {
        _time = time;
        _logger = logger;
        s_instances[this] = true;
    }

    /// <summary>Whether this process has a silo that logs losses.</summary>
    public static bool LogsLosses => !s_instances.IsEmpty;

    public IEnumerable<string> Problems =>
        _problems
            .Values.Where(problem => _time.GetUtcNow() < problem.End)
            .Select(problem => problem.Text);

    public static void ReportLoss(string topic, StreamLoss loss)
    {
        foreach (var health in s_instances.Keys)
        {
            health.LogLoss(topic, loss.Advice);
            health._problems[(topic, loss.Cause)] = (
                $"A stream into topic '{topic}' may have lost items. {loss.Advice}",
                health._time.GetUtcNow() + LossShownFor
            );
        }

        SiloTelemetry.StreamLosses.Add(1, new("topic", topic), new("cause", loss.Cause));
    }

    /// <summary>Returns how long streams have been waiting for the topic. A brief recovery does not count, since they could not catch up.</summary>
    public TimeSpan ReportWait(string topic, string reason)
    {
        var now = _time.GetUtcNow();
        if (_problems.GetValueOrDefault((topic, null)).End <= now)
        {
            _waitingSince[topic] = now;
            LogWait(reason);
        }

        _problems[(topic, null)] = (reason, now + WaitShownFor);
        return now - _waitingSince[topic];
    }

    public void Dispose() => s_instances.TryRemove(this, out _);

    [LoggerMessage(LogLevel.Error, "A stream into topic '{Topic}' may have lost items. {Advice}")]
    private partial void LogLoss(string topic, string advice);

    [LoggerMessage(LogLevel.Warning, "{Reason}")]
    private partial void LogWait(string reason);
}
