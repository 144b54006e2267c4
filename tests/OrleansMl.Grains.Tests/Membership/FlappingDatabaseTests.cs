using System.Net;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class FlappingDatabaseTests
{
    private static readonly SiloAddress Flapping = SiloAddress.New(IPAddress.Loopback, 1, 1);
    private static readonly SiloAddress Observer = SiloAddress.New(IPAddress.Loopback, 2, 1);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_silo_learns_of_a_flapping_link_whose_breaks_fell_between_its_probes()
    {
        var (flapping, observer) = (Start(Flapping), Start(Observer));

        foreach (var isFenced in (bool?[])[false, null, null, false, null, null, false])
        {
            _time.Advance(LinkHistory.Period);
            flapping.RecordDatabase(_time.GetTimestamp(), isFenced);
            flapping.Evaluate();
        }
        Assert.Equal("Silo a keeps losing the database.", Observe());

        _time.Advance(TimeSpan.FromSeconds(20));
        flapping.RecordDatabase(_time.GetTimestamp(), isFenced: false);
        Assert.Null(Observe());

        string? Observe()
        {
            observer.RecordPeer(Flapping, _time.GetTimestamp(), flapping.Report);
            return observer.Evaluate().Outage;
        }
    }

    private LinkTracker Start(SiloAddress silo)
    {
        var tracker = new LinkTracker(silo, TimeSpan.FromSeconds(10), _time);
        tracker.SetMembers(
            new Dictionary<SiloAddress, string> { [Flapping] = "a", [Observer] = "b" }
        );
        return tracker;
    }
}
