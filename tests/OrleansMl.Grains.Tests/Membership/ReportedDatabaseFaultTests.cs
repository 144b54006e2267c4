using System.Net;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class ReportedDatabaseFaultTests
{
    private static readonly SiloAddress Flapping = SiloAddress.New(IPAddress.Loopback, 1, 1);
    private static readonly SiloAddress Observer = SiloAddress.New(IPAddress.Loopback, 2, 1);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("+--+--+", "Silo a keeps losing the database.")]
    [InlineData("+-++-+", "Silo a keeps losing the database.")]
    [InlineData("+--+", null)]
    [InlineData("+-------+", "Silo a is still reconnecting to the database.")]
    public void A_silo_learns_of_database_faults_that_fell_between_its_probes(
        string probes,
        string? outage
    )
    {
        var (flapping, observer) = (Start(Flapping), Start(Observer));

        foreach (var probe in probes)
        {
            _time.Advance(LinkHistory.Period);
            flapping.RecordDatabase(_time.GetTimestamp(), probe == '+' ? false : null);
            flapping.Evaluate();
        }
        Assert.Equal(outage, Observe());

        _time.Advance(TimeSpan.FromSeconds(20));
        flapping.RecordDatabase(_time.GetTimestamp(), isFenced: false);
        Assert.Null(Observe());

        string? Observe()
        {
            observer.RecordPeer(Flapping, _time.GetTimestamp(), flapping.Report);
            return observer.Evaluate().Outage;
        }
    }

    [Fact]
    public void Probes_that_fail_while_the_process_is_stalled_are_not_flapping()
    {
        var tracker = Start(Flapping);

        for (var stall = 0; stall < 3; stall++)
        {
            var sentAt = _time.GetTimestamp();
            _time.Advance(TimeSpan.FromSeconds(4));
            tracker.RecordDatabase(sentAt, isFenced: null);
            tracker.RecordDatabase(_time.GetTimestamp(), isFenced: false);
        }

        Assert.Null(tracker.Evaluate().Outage);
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
