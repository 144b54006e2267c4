using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Serving.Statistics;

/// <summary>Request statistics for the last five minutes, in a ring of one-minute buckets. Times are in clock ticks. Not thread-safe.</summary>
internal sealed class RecentWindow(long ticksPerSecond)
{
    private const int Minutes = 5;
    private const int Seconds = 60;
    private readonly Minute[] _minutes = new Minute[Minutes];

    /// <param name="now">The clock's timestamp.</param>
    /// <param name="total">The request's latency.</param>
    /// <param name="bucket">The latency bucket of that time.</param>
    public void RecordSuccess(long now, long total, int bucket)
    {
        ref var minute = ref At(now);
        minute.RecordSuccess++;
        minute.Ticks += total;
        minute.Times ??= new int[LatencyHistogram.Buckets];
        minute.Times[bucket]++;
    }

    public void RecordFailure(long now) => At(now).RecordFailure++;

    public void RecordRejection(long now) => At(now).Rejected++;

    /// <summary>Aggregates the window.</summary>
    public RecentCalls Read(long now)
    {
        var oldest = NumberOf(now) - Minutes + 1;
        var answered = 0L;
        var ticks = 0L;
        var failed = 0L;
        var rejected = 0L;
        var times = new long[LatencyHistogram.Buckets];
        foreach (var minute in _minutes)
        {
            if (minute.Number < oldest)
                continue;
            answered += minute.RecordSuccess;
            ticks += minute.Ticks;
            failed += minute.RecordFailure;
            rejected += minute.Rejected;
            for (var i = 0; i < (minute.Times?.Length ?? 0); i++)
                times[i] += minute.Times![i];
        }
        return new RecentCalls(
            new DurationStatistics(answered, (long)(ticks * (1e9 / ticksPerSecond))),
            failed,
            (long)((LatencyHistogram.Percentile(times, 0.99) ?? 0) * 1e9)
        )
        {
            Rejected = rejected,
        };
    }

    // Offset so that an unused bucket (number 0) is always outside the window.
    private long NumberOf(long now) => now / (ticksPerSecond * Seconds) + Minutes;

    private ref Minute At(long now)
    {
        var number = NumberOf(now);
        ref var minute = ref _minutes[number % Minutes];
        if (minute.Number != number)
        {
            var times = minute.Times;
            Array.Clear(times ?? []);
            minute = new Minute { Number = number, Times = times };
        }
        return ref minute;
    }

    private struct Minute
    {
        public long Number;
        public long RecordSuccess;
        public long Ticks;
        public long RecordFailure;
        public long Rejected;
        public int[]? Times;
    }
}
