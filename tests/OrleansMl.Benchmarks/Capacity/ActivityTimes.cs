using System.Collections.Concurrent;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Records how long the periodic activities of simulated silos take. Thread-safe.</summary>
internal sealed class ActivityTimes
{
    private readonly ConcurrentQueue<(string Activity, TimeSpan Duration)> _times = new();

    public void Add(string activity, TimeSpan duration) => _times.Enqueue((activity, duration));

    public void Clear() => _times.Clear();

    /// <summary>Returns the longest duration of each activity.</summary>
    public IEnumerable<BenchRow> Describe(string phase) =>
        _times
            .GroupBy(time => time.Activity, time => time.Duration.TotalMilliseconds)
            .OrderBy(times => times.Key, StringComparer.Ordinal)
            .Select(times => BenchRow.Measured($"{phase}: slowest {times.Key}", "ms", times.Max()));
}
