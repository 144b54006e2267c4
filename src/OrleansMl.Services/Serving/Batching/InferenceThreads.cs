using System.Globalization;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>
/// Dedicated threads for slow inference, which must not occupy the thread pool that the silo depends on. All versions share them: a free thread
/// serves the version that has used the least time. The threads start on first use and stop with the silo.
/// </summary>
internal sealed class InferenceThreads(int threads, TimeProvider time) : IDisposable
{
    // A plain object, because Lock does not support Monitor.Wait.
    private readonly object _gate = new();
    private readonly FairShare<IInferenceWork> _share = new();
    private long _busy;
    private bool _started;
    private bool _stopped;

    public int Count => threads;

    /// <summary>Total inference time in ticks, on these threads or inline.</summary>
    public long BusyTicks => Interlocked.Read(ref _busy);

    /// <summary>Schedules the seat's owner unless it is already queued.</summary>
    public void Add(FairShareAccount<IInferenceWork> seat)
    {
        lock (_gate)
        {
            if (!_started)
                Start();
            if (_share.Add(seat))
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Counts a run on a caller's own thread.</summary>
    public void AddInline(long ticks) => Interlocked.Add(ref _busy, ticks);

    /// <summary>Lets the threads exit once the queue is drained.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _started = true;
            _stopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    private void Start()
    {
        _started = true;
        for (var i = 0; i < threads; i++)
            new Thread(Work)
            {
                IsBackground = true,
                CurrentCulture = CultureInfo.InvariantCulture,
                Name = $"inference-{i}",
            }.Start();
    }

    private void Work()
    {
        while (Take() is var (seat, expected))
        {
            var began = time.GetTimestamp();
            seat.Owner.Run();
            var spent = time.GetTimestamp() - began;
            Interlocked.Add(ref _busy, spent);
            lock (_gate)
                _share.Charge(seat, spent - expected);
        }
    }

    private (FairShareAccount<IInferenceWork> Seat, long Expected)? Take()
    {
        lock (_gate)
        {
            while (true)
            {
                if (_share.Next() is { } seat)
                {
                    // Charge up front, so that another thread does not see the version as unserved.
                    var expected = seat.Owner.ExpectedTicks;
                    _share.Charge(seat, expected);
                    return (seat, expected);
                }
                if (_stopped)
                    return null;
                Monitor.Wait(_gate);
            }
        }
    }
}
