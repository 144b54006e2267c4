using CsCheck;
using OrleansMl.Core.Limits;

namespace OrleansMl.Core.Tests.Limits;

public sealed class TokenBucketTests
{
    private const long Frequency = 1_000_000_000;

    private static readonly Gen<(double Rate, double Burst, (long Pause, int Cost)[] Calls)> Loads =
        Gen.Select(
            Gen.Double[0.1, 1000],
            Gen.Double[1, 100],
            Gen.Select(Gen.Long[0, 2 * Frequency], Gen.Int[1, 20]).Array[1, 200]
        );

    [Fact]
    public void No_window_admits_more_than_the_rate_plus_the_burst() =>
        Loads
            .Seeded()
            .Sample(
                load =>
                {
                    var bucket = new TokenBucket(load.Rate, load.Burst, load.Burst, 0, Frequency);
                    var taken = new List<(long At, int Cost)>();
                    var now = 0L;
                    foreach (var (pause, cost) in load.Calls)
                    {
                        now += pause;
                        if (cost <= load.Burst && bucket.Take(cost, now) == 0)
                            taken.Add((now, cost));
                    }
                    for (var from = 0; from < taken.Count; from++)
                    {
                        var sum = 0.0;
                        for (var to = from; to < taken.Count; to++)
                        {
                            sum += taken[to].Cost;
                            var seconds = (taken[to].At - taken[from].At) / (double)Frequency;
                            if (sum > load.Burst + (load.Rate * seconds) + 1e-3)
                                return false;
                        }
                    }
                    return true;
                },
                iter: 500
            );

    [Fact]
    public void A_caller_that_waits_for_the_stated_time_is_admitted() =>
        Loads
            .Seeded()
            .Sample(
                load =>
                {
                    var bucket = new TokenBucket(load.Rate, load.Burst, load.Burst, 0, Frequency);
                    var now = 0L;
                    foreach (var (pause, cost) in load.Calls)
                    {
                        now += pause / 100;
                        var wait = bucket.Take(cost, now);
                        if (wait == 0)
                            continue;
                        now += wait;
                        if (bucket.Take(cost, now) != 0)
                            return false;
                    }
                    return true;
                },
                iter: 500
            );

    [Fact]
    public void Concurrent_threads_take_no_more_tokens_than_the_bucket_holds()
    {
        var bucket = new TokenBucket(1, 1000, 1000, 0, Frequency);
        var taken = 0;

        Parallel.For(0, 4, _ =>
        {
            for (var i = 0; i < 1000; i++)
            {
                if (bucket.Take(1, 0) == 0)
                    Interlocked.Increment(ref taken);
            }
        });

        Assert.Equal(1000, taken);
    }

    [Fact]
    public void A_closed_bucket_admits_nothing_and_returns_its_remaining_tokens()
    {
        var bucket = new TokenBucket(10, 20, 20, 0, Frequency);
        Assert.Equal(0, bucket.Take(5, 0));

        Assert.Equal(15, bucket.Close(0), 6);
        Assert.True(bucket.Take(1, 0) < 0);
        Assert.False(bucket.Charge(1, 0));
        Assert.Equal(0, bucket.Close(0));
    }

    [Fact]
    public void A_request_above_the_burst_needs_a_full_bucket_and_is_repaid()
    {
        var bucket = new TokenBucket(10, 10, 10, 0, Frequency);

        Assert.Equal(0, bucket.Take(15, 0));
        Assert.Equal(-5, bucket.LevelAt(0), 6);
        // Six tokens at ten a second.
        Assert.Equal(0.6, bucket.Take(1, 0) / (double)Frequency, 6);
        Assert.True(bucket.Take(15, Frequency) > 0);
        Assert.Equal(0, bucket.Take(15, (Frequency * 3 / 2) + 10));
    }

    [Fact]
    public void A_decision_allocates_nothing()
    {
        const int Decisions = 100_000;
        var bucket = new TokenBucket(1000, 10, 10, 0, Frequency);
        bucket.Take(1, 0);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Decisions; i++)
            bucket.Take(1, i * 100_000L);

        // The runtime itself may charge a few KB to this thread; one object per decision would be 24 bytes each.
        Assert.Equal(0, (GC.GetAllocatedBytesForCurrentThread() - before) / Decisions);
    }
}
