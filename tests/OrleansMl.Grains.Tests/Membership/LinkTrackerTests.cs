using System.Net;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Services.Membership;
using static OrleansMl.Grains.Tests.Membership.SimulatedLinks;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class LinkTrackerTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);
    private readonly SimulatedLinks _links = new("a", "b", "c");

    [Fact]
    public void A_silo_that_alone_lacks_the_database_is_evicted_and_named_until_it_returns()
    {
        _links.Cut("a", Database);
        _links.Run(8);
        Assert.Equal(
            "Silo a cannot reach the database.",
            Assert.Single(_links.StatusOf("b").Broken).Description
        );

        _links.Run(4);
        Assert.Equal(["a"], _links.Evicted);
        Assert.Equal(["a"], _links.EverCutOff);

        _links.Run(10);
        Assert.NotNull(_links.StatusOf("a").CutOff);
        Assert.True(_links.StatusOf("a").Unconfirmed >= Lease);
        Assert.Empty(_links.StatusOf("c").Broken);
        Assert.Equal(
            "Silo a was removed from the cluster because it could not reach the database.",
            Assert.Single(_links.StatusOf("c").Evictions).Description
        );

        _links.Heal("a", Database);
        _links.Start("a");
        _links.Run(2);
        Assert.Empty(_links.StatusOf("c").Evictions);
    }

    [Fact]
    public void The_evicted_one_of_two_silos_stays_cut_off_when_the_other_falls_silent()
    {
        var links = new SimulatedLinks("a", "b");

        links.Cut("b", Database);
        links.Run(60);

        Assert.Equal(["b"], links.Evicted);
        Assert.NotNull(links.StatusOf("b").CutOff);
    }

    [Fact]
    public void A_cut_between_two_silos_evicts_the_newer_one_only()
    {
        _links.Cut("a", "b");
        _links.Run(60);

        Assert.Equal(["b"], _links.Evicted);
        Assert.Equal(["b"], _links.EverCutOff);
        Assert.Equal("a", Assert.Single(_links.StatusOf("c").Evictions).Peer);
    }

    [Theory]
    [InlineData(8, 0)]
    [InlineData(14, 1)]
    public void An_outage_continues_briefly_after_a_link_heals_or_its_silo_is_evicted(
        int seconds,
        int evictions
    )
    {
        _links.Cut("a", "b");
        _links.Run(seconds);
        _links.Heal("a", "b");
        _links.Run(10);
        Assert.Equal(evictions, _links.Evicted.Count);
        Assert.Empty(_links.StatusOf("c").Broken);
        Assert.Contains("broken link of silo b", _links.StatusOf("c").Outage);

        _links.Run(20);
        Assert.Null(_links.StatusOf("c").Outage);
    }

    [Fact]
    public void A_silo_with_two_broken_links_is_evicted_instead_of_its_peers()
    {
        var links = new SimulatedLinks("a", "b", "c", "d");

        links.Cut("a", "c", "d");
        links.Run(60);

        Assert.Equal(["a"], links.Evicted);
    }

    [Fact]
    public void A_shared_database_outage_stops_nothing_even_if_the_silos_reconnect_seconds_apart()
    {
        _links.Cut(Database, "a", "b", "c");
        _links.Run(600);
        Assert.All(["a", "b", "c"], silo =>
            Assert.Equal(TimeSpan.Zero, _links.StatusOf(silo).Unconfirmed)
        );

        foreach (var silo in (string[])["a", "b", "c"])
        {
            _links.Heal(silo, Database);
            _links.Run(2);
        }
        Assert.Contains("reconnecting", _links.StatusOf("c").Outage);
        _links.Run(30);

        Assert.Null(_links.StatusOf("c").Outage);
        Assert.Empty(_links.Evicted);
        Assert.Empty(_links.EverCutOff);
        Assert.Empty(_links.StatusOf("a").Broken);
    }

    [Fact]
    public void A_database_link_that_breaks_twice_is_an_outage_for_all_silos_until_it_settles()
    {
        Flap();
        Assert.Null(_links.StatusOf("b").Outage);

        Flap();
        Assert.Equal("Silo a keeps losing the database.", _links.StatusOf("b").Outage);

        _links.Run(25);
        Assert.Null(_links.StatusOf("b").Outage);
        Assert.Empty(_links.Evicted);

        void Flap()
        {
            _links.Cut("a", Database);
            _links.Run(5);
            _links.Heal("a", Database);
            _links.Run(3);
        }
    }

    [Fact]
    public void A_majority_without_the_database_gets_three_times_as_long()
    {
        _links.Cut(Database, "a", "b");
        _links.Run(28);
        Assert.Empty(_links.Evicted);

        _links.Run(10);
        Assert.Equal(["a", "b"], _links.Evicted.Order());
    }

    [Fact]
    public void An_isolated_silo_rejects_requests_and_gives_up_its_leases()
    {
        _links.Cut("a", "b", "c", Database);
        _links.Run(11);

        Assert.Equal(["a"], _links.EverCutOff);
        Assert.True(_links.StatusOf("a").Unconfirmed >= Lease);
        // A silo that responds to nobody is left to Orleans and its timeouts.
        Assert.Empty(_links.Evicted);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "c")]
    [InlineData("a", Database)]
    public void A_flapping_link_never_evicts_more_than_one_silo(string one, string other)
    {
        var random = new Random(59);
        for (var flap = 0; flap < 100; flap++)
        {
            var before = _links.Evicted.Count;
            _links.Cut(one, other);
            _links.Run(random.Next(1, 25));
            _links.Heal(one, other);
            if (_links.Evicted.Count > before)
                _links.Start(_links.Evicted[^1]);
            _links.Run(random.Next(1, 10));
        }

        Assert.Single(_links.Evicted.Distinct());
    }

    [Fact]
    public void A_guest_that_saw_a_rollback_stays_suspended_until_it_has_dropped_its_state()
    {
        var time = new FakeTimeProvider();
        var self = SiloAddress.New(IPAddress.Loopback, 11_111, 1);
        var tracker = new LinkTracker(self, Lease, time, isSuspendable: true);
        tracker.SetMembers(new Dictionary<SiloAddress, string> { [self] = "a" });
        tracker.Suspensions.Add(self, epoch: 1);

        for (var second = 0; second < 20; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            tracker.RecordDatabase(time.GetTimestamp(), isFenced: true);
        }
        Assert.True(tracker.MayResume);

        tracker.RecordDatabase(time.GetTimestamp(), isFenced: true, outdated: "It is outdated.");
        Assert.False(tracker.MayResume);
        Assert.Equal("It is outdated.", tracker.Evaluate().CutOff);

        tracker.RecordDatabase(time.GetTimestamp(), isFenced: false);
        Assert.True(tracker.MayResume);
    }

    [Theory]
    [InlineData(SimulatedLinks.Database)]
    [InlineData("a")]
    public void A_half_connected_guest_is_suspended_and_resumes_each_time(string lost)
    {
        var links = new SimulatedLinks(areGuests: true, "a", "b", "c");
        string[] silos = ["a", "b", "c"];

        for (var outage = 0; outage < 2; outage++)
        {
            links.Cut("c", lost);
            links.Run(14);
            Assert.Equal(["c"], silos.Where(silo => links.StatusOf(silo).IsSuspended));
            links.Run(80);
            Assert.All(silos, silo => Assert.Single(links.StatusOf(silo).Suspended));
            Assert.Equal(lost == SimulatedLinks.Database, links.StatusOf("a").Outage is null);

            links.Heal("c", lost);
            links.Run(14);
            Assert.All(silos, silo => Assert.Empty(links.StatusOf(silo).Suspended));
            Assert.Null(links.StatusOf("c").CutOff);
        }

        Assert.Empty(links.Evicted);
        Assert.Equal(["c"], links.EverCutOff);
    }
}
