using System.Diagnostics.Metrics;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>Serving metrics for autoscalers and operators. Read from counters on collection, so they add no per-request cost.</summary>
internal sealed class ServingInstruments : IDisposable
{
    private static readonly Meter Shared = new(GrainTelemetry.Name);
    private readonly Meter _meter = new(GrainTelemetry.Name);
    private readonly InferenceThreads _threads;
    private readonly ServingCounters _counters;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private long _seenAt;
    private long _seenBusy;
    private double _utilization;

    public ServingInstruments(
        InferenceThreads threads,
        ServingCounters counters,
        TimeProvider time,
        Func<IEnumerable<LoadedModel>> loaded,
        Func<long> bytes
    )
    {
        _threads = threads;
        _counters = counters;
        _time = time;
        _seenAt = time.GetTimestamp();
        _meter.CreateObservableGauge(
            "oml.serving.threads.utilization",
            Utilization,
            description: "Fraction of inference thread time spent running models; can exceed 1 when callers' threads also run models"
        );
        _meter.CreateObservableGauge(
            "oml.serving.queue.depth",
            () => loaded().Sum(model => (long)model.Batcher.Waiting),
            description: "Requests waiting for a model"
        );
        _meter.CreateObservableGauge(
            "oml.serving.models",
            () => loaded().LongCount(),
            description: "Model versions in memory"
        );
        _meter.CreateObservableGauge(
            "oml.serving.memory",
            bytes,
            "By",
            "Memory accounted to loaded model versions"
        );
        _meter.CreateObservableCounter(
            "oml.serving.batch.closed",
            Closed,
            description: "Batches, by model, version and reason for closing"
        );
        _meter.CreateObservableCounter(
            "oml.serving.batch.size",
            Sizes,
            description: "Batches, by model, version and size (the bucket's upper bound)"
        );
    }

    /// <summary>Queue time in seconds, excluding requests that ran immediately.</summary>
    public static Histogram<double> QueueSeconds { get; } =
        Shared.CreateHistogram<double>(
            "oml.serving.queue.duration",
            "s",
            "Queue time of requests that had to wait"
        );

    public void Dispose() => _meter.Dispose();

    private double Utilization()
    {
        lock (_gate)
        {
            var now = _time.GetTimestamp();
            var passed = now - _seenAt;
            // Reuse a recent value, so that two collectors do not shorten each other's interval.
            if (passed < _time.TimestampFrequency)
                return _utilization;
            var busy = _threads.BusyTicks;
            _utilization = (busy - _seenBusy) / ((double)passed * _threads.Count);
            _seenAt = now;
            _seenBusy = busy;
            return _utilization;
        }
    }

    private IEnumerable<Measurement<long>> Closed()
    {
        foreach (var counters in _counters.All)
        {
            foreach (var closing in Enum.GetValues<BatchClosing>())
            {
                if (counters.Closed(closing) is > 0 and var runs)
                    yield return new(
                        runs,
                        GrainTelemetry.Tag("model", counters.Version.Name),
                        GrainTelemetry.Tag("version", counters.Version.Version),
                        new("reason", Name(closing))
                    );
            }
        }
    }

    private IEnumerable<Measurement<long>> Sizes()
    {
        foreach (var counters in _counters.All)
        {
            foreach (var (size, runs) in counters.Sizes())
                yield return new(
                    runs,
                    GrainTelemetry.Tag("model", counters.Version.Name),
                    GrainTelemetry.Tag("version", counters.Version.Version),
                    GrainTelemetry.Tag("size", size)
                );
        }
    }

    private static string Name(BatchClosing closing) =>
        closing switch
        {
            BatchClosing.Full => "full",
            BatchClosing.Idle => "idle",
            BatchClosing.Shape => "shape",
            BatchClosing.Delay => "delay",
            BatchClosing.Deadline => "deadline",
            BatchClosing.Divided => "parted",
            _ => throw new ArgumentOutOfRangeException(nameof(closing), closing, null),
        };
}
