using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Serving.Statistics;

/// <summary>Calls of the last five minutes, in minutes that are used again. Times are in the clock's ticks. Not thread-safe.</summary>
internal sealed class RecentWindow(long ticksPerSecond)
{
    private const int Minutes = 5;
    private const int Seconds = 60;
    private readonly Minute[] _minutes = new Minute[Minutes];

    /// <summary>A call was answered.</summary>
    /// <param name="now">The clock's timestamp.</param>
    /// <param name="total">What it took.</param>
    /// <param name="bucket">The latency bucket of that time.</param>
    public void Answered(long now, long total, int bucket)
    {
        ref var minute = ref At(now);
        minute.Answered++;
        minute.Ticks += total;
        minute.Times ??= new int[LatencyHistogram.Buckets];
        minute.Times[bucket]++;
    }

    /// <summary>A call failed.</summary>
    public void Failed(long now) => At(now).Failed++;

    /// <summary>All of them together.</summary>
    public RecentCalls Read(long now)
    {
        var oldest = NumberOf(now) - Minutes + 1;
        var (answered, ticks, failed) = (0L, 0L, 0L);
        var times = new long[LatencyHistogram.Buckets];
        foreach (var minute in _minutes)
        {
            if (minute.Number < oldest)
                continue;
            answered += minute.Answered;
            ticks += minute.Ticks;
            failed += minute.Failed;
            for (var i = 0; i < (minute.Times?.Length ?? 0); i++)
                times[i] += minute.Times![i];
        }
        return new RecentCalls(
            new DurationStatistics(answered, (long)(ticks * (1e9 / ticksPerSecond))),
            failed,
            (long)((LatencyHistogram.Percentile(times, 0.99) ?? 0) * 1e9)
        );
    }

    // From 1 on, so that a minute that was never used is old.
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
        public long Answered;
        public long Ticks;
        public long Failed;
        public int[]? Times;
    }
}
