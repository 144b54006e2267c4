using static OrleansMl.Grains.Tests.Membership.SimulatedLinks;

namespace OrleansMl.Grains.Tests.Membership;

/// <summary>Clusters in which a silo probes only some of its peers in each round.</summary>
public sealed class LargeClusterLinkTests
{
    private static readonly string[] Silos = [.. Enumerable.Range(0, 25).Select(n => $"s{n}")];
    private readonly SimulatedLinks _links = new(Silos);

    [Fact]
    public void Each_silo_sends_three_probes_a_second_and_stays_confirmed()
    {
        AssertIsQuiet(_links, Silos.Length);
        Assert.Empty(_links.EverUnconfirmed);
    }

    [Fact]
    public void A_cut_between_any_two_idle_silos_evicts_the_newer_one_only()
    {
        foreach (var other in (string[])["s4", "s11", "s19"])
        {
            _links.Cut("s3", other);
            // One turn through 24 peers takes 8 s.
            _links.Run(8 + 12);
            Assert.Equal(other, _links.Evicted[^1]);

            _links.Heal("s3", other);
            _links.Start(other);
            _links.Run(10);
            AssertIsQuiet(_links, Silos.Length);
        }

        Assert.Equal(3, _links.Evicted.Count);
        Assert.DoesNotContain("s3", _links.EverCutOff);
    }

    [Fact]
    public void A_call_that_waits_on_a_broken_link_makes_it_known_everywhere_in_time()
    {
        _links.Cut("s3", "s11");
        _links.WithSlowCalls.Add("s3");
        _links.Run(8);

        Assert.All(Silos.Except(["s11"]), silo =>
            Assert.Contains("s3 cannot reach silo s11", _links.StatusOf(silo).Outage)
        );
    }

    [Fact]
    public void A_silo_that_alone_lacks_the_database_is_evicted_as_soon_as_in_a_small_cluster()
    {
        _links.Cut("s7", Database);
        _links.Run(12);

        Assert.Equal(["s7"], _links.Evicted);
        Assert.Equal(["s7"], _links.EverCutOff);
    }

    [Fact]
    public void In_a_shared_database_outage_the_peers_take_over_the_confirmation_without_a_gap()
    {
        _links.Cut(Database, Silos);
        _links.Run(15);
        foreach (var silo in Silos)
            _links.Heal(silo, Database);
        _links.Run(10);

        Assert.Empty(_links.EverUnconfirmed);
        Assert.Empty(_links.EverCutOff);
        AssertIsQuiet(_links, Silos.Length);
    }

    [Fact]
    public void The_database_alone_does_not_confirm_a_silo_that_reaches_no_peer()
    {
        _links.Cut("s7", Silos);
        _links.Run(3);

        Assert.Contains("s7", _links.EverUnconfirmed);
    }

    [Fact]
    public void A_short_cut_counts_from_its_first_probe_and_evicts_nobody()
    {
        _links.Cut("s3", Silos[10..]);
        _links.Run(5);
        foreach (var silo in Silos)
            _links.Heal("s3", silo);
        _links.Run(20);

        Assert.Empty(_links.EverCutOff);
        Assert.Empty(_links.Evicted);
    }

    [Fact]
    public void All_guests_learn_of_a_suspension_and_of_its_end()
    {
        var silos = Silos[..12];
        var links = new SimulatedLinks(areGuests: true, silos);

        links.Cut("s7", Database);
        links.Run(30);
        Assert.All(silos, silo => Assert.Single(links.StatusOf(silo).Suspended));

        links.Heal("s7", Database);
        links.Run(20);
        Assert.All(silos, silo => Assert.Empty(links.StatusOf(silo).Suspended));
        AssertIsQuiet(links, silos.Length);
    }

    private static void AssertIsQuiet(SimulatedLinks links, int silos)
    {
        links.Probes = 0;
        links.Run(10);
        Assert.Equal(3 * 10 * silos, links.Probes);
    }
}
