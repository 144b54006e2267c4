using CsCheck;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Limits;
using OrleansMl.Services.Limits;

namespace OrleansMl.Core.Tests.Limits;

public sealed class LimitRegistryTests
{
    private static readonly LimitPolicy TenASecond = new()
    {
        RequestsPerSecond = 10,
        RequestBurst = 20,
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static async Task<bool> CallAsync(LimitRegistry silo, LimitPolicy policy) =>
        (await silo.AdmitAsync(silo.OfKey("k", policy, 1)!, 0, CancellationToken.None)).IsAdmitted;

    [Fact]
    public void The_silos_together_admit_at_most_rate_plus_burst_plus_one_request_per_silo() =>
        Gen.Select(Gen.Int[1, 4], Gen.Int[0, 60].Array[4, 60])
            .Seeded()
            .Sample(
                (count, loads) =>
                {
                    using var world = new LimitWorld();
                    var silos = Enumerable.Range(0, count).Select(_ => world.AddSilo()).ToArray();
                    var admitted = new List<double>();
                    var started = world.Time.GetUtcNow();
                    RunAsync().GetAwaiter().GetResult();
                    for (var from = 0; from < admitted.Count; from++)
                    {
                        for (var to = from; to < admitted.Count; to++)
                        {
                            var most = 20 + (10 * (admitted[to] - admitted[from])) + count;
                            if (to - from + 1 > most + 1e-6)
                                return false;
                        }
                    }
                    return true;

                    async Task RunAsync()
                    {
                        // Silos come into use one after the other, each with a load of its own that changes.
                        for (var i = 0; i < loads.Length; i++)
                        {
                            world.Time.Advance(TimeSpan.FromSeconds(0.25));
                            if (i % 4 == 0)
                                await world.TendAsync();
                            var silo = silos[Math.Min(count - 1, i / 8 % (count + 1))];
                            var limits = silo.OfKey("k", TenASecond, 1)!;
                            for (var call = 0; call < loads[i]; call++)
                            {
                                var verdict = limits.TryAdmit(0);
                                if (verdict.Cause == LimitCause.Share)
                                {
                                    await limits.RenewAsync(1, 0, CancellationToken.None);
                                    verdict = limits.TryAdmit(0);
                                }
                                if (verdict.IsAdmitted)
                                    admitted.Add((world.Time.GetUtcNow() - started).TotalSeconds);
                            }
                        }
                    }
                },
                iter: 200
            );

    [Fact]
    public async Task A_limit_is_used_in_full_and_shared_fairly_between_busy_silos()
    {
        using var world = new LimitWorld();
        var silos = new[] { world.AddSilo(), world.AddSilo() };
        var counts = new int[2];
        await world.ShareAsync(TenASecond);
        await world.PassAsync(TimeSpan.FromSeconds(5), OfferAsync);

        Array.Clear(counts);
        await world.PassAsync(TimeSpan.FromSeconds(60), OfferAsync);

        Assert.InRange(counts.Sum(), 580, 602);
        Assert.InRange(counts[0], 280, 320);

        Task OfferAsync()
        {
            for (var i = 0; i < 2; i++)
            {
                var limits = silos[i].OfKey("k", TenASecond, 1)!;
                for (var call = 0; call < 3; call++)
                    counts[i] += limits.TryAdmit(0).IsAdmitted ? 1 : 0;
            }
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Capacity_that_one_silo_does_not_need_goes_to_another()
    {
        using var world = new LimitWorld();
        var (busy, quiet) = (world.AddSilo(), world.AddSilo());
        await world.ShareAsync(TenASecond);
        var count = 0;
        var tenths = 0;
        await world.PassAsync(TimeSpan.FromSeconds(30), () =>
        {
            // One request per second on the quiet silo; the busy one is saturated.
            if (tenths++ % 10 == 0)
                quiet.OfKey("k", TenASecond, 1)!.TryAdmit(0);
            for (var call = 0; call < 3; call++)
                count += busy.OfKey("k", TenASecond, 1)!.TryAdmit(0).IsAdmitted ? 1 : 0;
            return Task.CompletedTask;
        });

        Assert.True(count > 250, $"{count} of some 290 were let through.");
    }

    [Fact]
    public async Task An_isolated_silo_uses_its_share_until_the_lease_ends_and_then_rejects()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        Assert.True(await CallAsync(silo, TenASecond));

        world.IsDown = true;
        await world.PassAsync(TimeSpan.FromSeconds(9));
        Assert.True(await CallAsync(silo, TenASecond));
        await world.PassAsync(TimeSpan.FromSeconds(2));

        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            CallAsync(silo, TenASecond)
        );
        Assert.True(error.RetryAfter > TimeSpan.Zero);
        world.IsDown = false;
        Assert.True(await CallAsync(silo, TenASecond));
    }

    [Fact]
    public async Task An_idle_share_is_returned_and_its_burst_refills_only_at_the_rate()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var slow = new LimitPolicy { RequestsPerSecond = 0.1, RequestBurst = 5 };
        for (var i = 0; i < 5; i++)
            Assert.True(await CallAsync(silo, slow));
        Assert.False(await CallAsync(silo, slow));

        await world.PassAsync(TimeSpan.FromSeconds(15));
        var asked = world.Asked;
        await world.PassAsync(TimeSpan.FromSeconds(15));

        Assert.Equal(asked, world.Asked);
        var again = 0;
        for (var i = 0; i < 5; i++)
            again += await CallAsync(silo, slow) ? 1 : 0;
        Assert.InRange(again, 1, 3);
    }

    [Fact]
    public async Task An_idle_key_keeps_its_unused_burst()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var slow = new LimitPolicy { RequestsPerSecond = 0.01, RequestBurst = 20 };
        for (var i = 0; i < 5; i++)
            Assert.True(await CallAsync(silo, slow));

        await world.PassAsync(TimeSpan.FromSeconds(30));

        var admitted = 0;
        while (await CallAsync(silo, slow))
            admitted++;
        Assert.Equal(15, admitted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_share_is_not_returned_before_the_request_that_waited_for_it_is_admitted(
        bool wasUsedEarlier
    )
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var slow = new LimitPolicy { RequestsPerSecond = 0.01, RequestBurst = 1 };
        if (wasUsedEarlier)
        {
            Assert.True(await CallAsync(silo, slow));
            await world.PassAsync(TimeSpan.FromSeconds(200));
        }

        // Lease maintenance runs between the grant and the request's admission.
        await silo.OfKey("k", slow, 1)!.RenewAsync(1, 0, Cancel);
        await world.TendAsync();

        Assert.True(await CallAsync(silo, slow));
        Assert.False(await CallAsync(silo, slow));
    }

    [Fact]
    public async Task A_changed_limit_applies_immediately_and_an_older_one_is_ignored()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        for (var i = 0; i < 20; i++)
            Assert.True(await CallAsync(silo, TenASecond));
        var limits = silo.OfKey("k", TenASecond, 1)!;
        Assert.False(limits.TryAdmit(0).IsAdmitted);

        silo.OfKey("k", new LimitPolicy { BytesPerSecond = 100 }, 2);

        Assert.True(limits.TryAdmit(100).IsAdmitted);
        Assert.Equal(LimitCause.Bytes, limits.TryAdmit(1).Cause);
        Assert.Equal(LimitCause.TooManyBytes, limits.TryAdmit(101).Cause);
        silo.OfKey("k", TenASecond, 1);
        Assert.Equal(100, limits.Policy.BytesPerSecond);
    }

    [Fact]
    public async Task Rows_are_rate_limited_and_a_request_above_the_burst_gets_an_explanation()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var limits = silo.OfKey("k", new LimitPolicy { RowsPerSecond = 10, RowBurst = 30 }, 1)!;
        await silo.AdmitAsync(limits, 0, Cancel);

        Assert.True(limits.TryRows(30).IsAdmitted);
        var rejected = limits.TryRows(5);
        Assert.Equal(LimitCause.Rows, rejected.Cause);
        Assert.Equal(0.5, rejected.RetryAfter.TotalSeconds, 3);
        Assert.Equal(LimitCause.TooManyRows, limits.TryRows(31).Cause);
    }

    [Fact]
    public async Task Concurrent_requests_are_limited()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var limits = silo.OfKey("k", new LimitPolicy { ConcurrentRequests = 2 }, 1)!;
        await silo.AdmitAsync(limits, 0, Cancel);

        Assert.True(limits.TryEnter().IsAdmitted);
        Assert.True(limits.TryEnter().IsAdmitted);
        Assert.Equal(LimitCause.Concurrent, limits.TryEnter().Cause);
        limits.Exit();
        Assert.True(limits.TryEnter().IsAdmitted);
    }

    [Fact]
    public async Task Silos_share_a_quota_and_never_exceed_it_even_if_one_is_killed()
    {
        using var world = new LimitWorld();
        var policy = new LimitPolicy { RequestsPerDay = 100 };
        var (a, b) = (world.AddSilo(), world.AddSilo());
        await world.ShareAsync(policy);
        var count = 0;
        for (var i = 0; i < 20; i++)
        {
            count += await CallAsync(a, policy) ? 1 : 0;
            count += await CallAsync(b, policy) ? 1 : 0;
        }
        Assert.Equal(40, count);

        world.Kill(b);
        for (var i = 0; i < 200; i++)
            count += await CallAsync(a, policy) ? 1 : 0;

        Assert.InRange(count, 60, 100);
        var rejected = await a.AdmitAsync(a.OfKey("k", policy, 1)!, 0, Cancel);
        Assert.Equal(LimitCause.Exhausted, rejected.Cause);
        Assert.Equal("requestsPerDay", rejected.Quota);
        Assert.Equal(12 * 3600, rejected.RetryAfter.TotalSeconds, 60.0);
        // A flood of rejected requests queries the cluster at most once a second.
        var asked = world.Asked;
        for (var i = 0; i < 100; i++)
            await CallAsync(a, policy);
        Assert.Equal(asked, world.Asked);
        world.Time.Advance(TimeSpan.FromHours(12));
        Assert.True(await CallAsync(a, policy));
    }

    [Fact]
    public async Task A_lost_response_is_counted_once_and_granted_once()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var policy = new LimitPolicy { RequestsPerDay = 10, RowsPerDay = 1000 };
        for (var i = 0; i < 3; i++)
            Assert.True(await CallAsync(silo, policy));
        await silo.AdmitRowsAsync(silo.OfKey("k", policy, 1)!, 7, Cancel);

        world.LosesAnswers = true;
        await world.PassAsync(TimeSpan.FromSeconds(12));
        world.LosesAnswers = false;
        await world.PassAsync(TimeSpan.FromSeconds(30));

        var ledger = world.Ledgers["key/k"];
        Assert.Equal(3, ledger.Today.Requests);
        Assert.Equal(7, ledger.Today.Rows);
        // The idle silo returned its reserved quota.
        Assert.Equal(0, ledger.Holdings.Sum(h => h.Requests + h.Rows));
        var more = 0;
        for (var i = 0; i < 20; i++)
            more += await CallAsync(silo, policy) ? 1 : 0;
        Assert.Equal(7, more);
    }

    [Fact]
    public async Task A_raised_or_removed_quota_applies_immediately()
    {
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var two = new LimitPolicy { RequestsPerDay = 2 };
        for (var i = 0; i < 3; i++)
            Assert.Equal(i < 2, await CallAsync(silo, two));

        silo.OfKey("k", new LimitPolicy { RequestsPerDay = 4 }, 2);
        for (var i = 0; i < 3; i++)
            Assert.Equal(i < 2, (await AdmitAsync()).IsAdmitted);
        silo.OfKey("k", new LimitPolicy(), 3);
        Assert.True((await AdmitAsync()).IsAdmitted);

        ValueTask<LimitVerdict> AdmitAsync() =>
            silo.AdmitAsync(silo.OfKey("k", two, 1)!, 0, Cancel);
    }

    [Fact]
    public async Task A_decision_allocates_nothing()
    {
        const int Decisions = 100_000;
        using var world = new LimitWorld();
        var silo = world.AddSilo();
        var limits = silo.OfKey("k", TenASecond, 1)!;
        await silo.AdmitAsync(limits, 0, Cancel);
        limits.TryAdmit(10);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Decisions; i++)
            limits.TryAdmit(10);

        // The runtime itself may charge a few KB to this thread; one object per decision would be 24 bytes each.
        Assert.Equal(0, (GC.GetAllocatedBytesForCurrentThread() - before) / Decisions);
    }

    [Fact]
    public void Token_callers_are_limited_individually_up_to_a_maximum_and_then_per_issuer()
    {
        using var world = new LimitWorld();
        Assert.Null(world.AddSilo().OfToken("corp", "ann"));
        world.Options.DefaultRequestsPerSecond = 5;
        world.Options.MaxTokenCallers = 2;
        var silo = world.AddSilo();

        var ann = silo.OfToken("corp", "ann")!;
        var other = silo.OfToken("other", "ann")!;
        var bob = silo.OfToken("corp", "bob")!;
        var eve = silo.OfToken("corp", "eve")!;

        Assert.Equal(5, ann.Policy.RequestsPerSecond);
        Assert.Same(ann, silo.OfToken("corp", "ann"));
        Assert.NotEqual(ann.Name, other.Name);
        Assert.StartsWith("token/corp/", ann.Name, StringComparison.Ordinal);
        Assert.DoesNotContain("ann", ann.Name, StringComparison.Ordinal);
        Assert.Equal("token/corp", bob.Name);
        Assert.Same(bob, eve);
    }
}
