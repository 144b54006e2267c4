using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>In-process counters of a version's requests under a traffic policy since the last collection. Thread-safe.</summary>
internal sealed class ArmCounters(int version)
{
    private readonly Lock _gate = new();
    private long[] _latencies = new long[LatencyHistogram.Buckets];
    private long _requests;
    private long _errors;
    private long _cached;
    private double _seconds;
    private double _squares;

    public void RecordSuccess(double seconds)
    {
        lock (_gate)
        {
            _requests++;
            _seconds += seconds;
            _squares += seconds * seconds;
            _latencies[LatencyHistogram.Bucket(seconds)]++;
        }
    }

    public void RecordCached()
    {
        lock (_gate)
        {
            _requests++;
            _cached++;
        }
    }

    public void RecordFailure()
    {
        lock (_gate)
        {
            _requests++;
            _errors++;
        }
    }

    /// <summary>Returns and resets the counters; null if there were no requests.</summary>
    public ArmTally? Take()
    {
        lock (_gate)
        {
            if (_requests == 0)
                return null;
            var statistics = new ArmTally
            {
                Version = version,
                Requests = _requests,
                Errors = _errors,
                Cached = _cached,
                Seconds = _seconds,
                SquaredSeconds = _squares,
                Latencies = _latencies,
            };
            _requests = 0;
            _errors = 0;
            _cached = 0;
            _seconds = 0;
            _squares = 0;
            _latencies = new long[LatencyHistogram.Buckets];
            return statistics;
        }
    }
}
