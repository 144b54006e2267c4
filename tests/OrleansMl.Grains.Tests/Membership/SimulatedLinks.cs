using System.Net;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Membership;

namespace OrleansMl.Grains.Tests.Membership;

/// <summary>Runs each silo's <see cref="LinkTracker"/> over links that a test cuts. As on a real network, a lost probe fails only when it times out.</summary>
internal sealed class SimulatedLinks
{
    public const string Database = "database";

    private readonly FakeTimeProvider _time = new();
    private readonly Dictionary<string, (SiloAddress Address, LinkTracker Tracker)> _silos = [];
    private readonly HashSet<(string, string)> _cuts = [];
    private readonly List<(long SentAt, Action Fail)> _lost = [];
    private readonly HashSet<string> _dead = [];
    private int _generation;

    private readonly HashSet<string> _fenced = [];
    private readonly bool _areGuests;

    public SimulatedLinks(params string[] silos)
        : this(areGuests: false, silos) { }

    public SimulatedLinks(bool areGuests, params string[] silos)
    {
        _areGuests = areGuests;
        foreach (var silo in silos)
            Start(silo);
        Run(20);
        EverUnconfirmed.Clear();
    }

    public List<string> Evicted { get; } = [];

    /// <summary>The silos that rejected requests at any time.</summary>
    public HashSet<string> EverCutOff { get; } = [];

    public HashSet<string> WithSlowCalls { get; } = [];

    /// <summary>The silos whose calls would have had to wait for a confirmation at the start of a round.</summary>
    public HashSet<string> EverUnconfirmed { get; } = [];

    /// <summary>The number of probes that silos have sent to each other.</summary>
    public int Probes { get; set; }

    public LinkStatus StatusOf(string silo) => _silos[silo].Tracker.Evaluate();

    public void Start(string silo)
    {
        var address = SiloAddress.New(IPAddress.Loopback, 11_111, ++_generation);
        _silos[silo] = (
            address,
            new LinkTracker(address, TimeSpan.FromSeconds(10), _time, _areGuests)
        );
        _dead.Remove(silo);
    }

    public void Cut(string silo, params string[] others) =>
        _cuts.UnionWith(others.SelectMany(other => new[] { (silo, other), (other, silo) }));

    public void Heal(string silo, string other) => _cuts.ExceptWith([(silo, other), (other, silo)]);

    public void Run(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            foreach (var silo in _silos.Keys)
            {
                _time.Advance(TimeSpan.FromSeconds(1) / _silos.Count);
                FailLostProbes();
                Tick(silo);
            }
        }
    }

    private void FailLostProbes()
    {
        foreach (var probe in _lost.ToList())
        {
            if (_time.GetElapsedTime(probe.SentAt) < LinkHistory.Validity)
                continue;
            probe.Fail();
            _lost.Remove(probe);
        }
    }

    private void Tick(string silo)
    {
        var (tracker, now) = (_silos[silo].Tracker, _time.GetTimestamp());
        if (tracker.ConfirmedAt is not { } at || _time.GetElapsedTime(at) >= LinkHistory.Validity)
            EverUnconfirmed.Add(silo);

        // Nobody notifies a dead silo, so it keeps its last view.
        if (!_dead.Contains(silo))
            tracker.SetMembers(
                _silos
                    .Where(member => !_dead.Contains(member.Key))
                    .ToDictionary(member => member.Value.Address, member => member.Key)
            );

        if (_cuts.Contains((silo, Database)))
            _lost.Add((now, () => tracker.RecordDatabase(now, null)));
        else
            tracker.RecordDatabase(now, _dead.Contains(silo) || _fenced.Contains(silo));

        foreach (var address in tracker.StartRound(now, WithSlowCalls.Contains(silo)))
        {
            Probes++;
            var (name, (_, peer)) = _silos.FirstOrDefault(other =>
                other.Value.Address.Equals(address)
            );
            if (
                name is null
                || _cuts.Contains((silo, name))
                || _dead.Contains(name)
                || _dead.Contains(silo)
            )
                _lost.Add((now, () => tracker.RecordPeer(address, now, null)));
            else
                tracker.RecordPeer(address, now, peer.Report);
        }

        if (tracker.Evaluate().CutOff is not null)
            EverCutOff.Add(silo);
        if (tracker.MayResume && !_fenced.Remove(silo))
            tracker.Suspensions.Resume();
        if (tracker.Eviction is not { } eviction)
            return;

        var victim = _silos.Single(member => member.Value.Address.Equals(eviction.Silo)).Key;
        if (tracker.EpochOf(eviction.Silo) is > 0 and var epoch)
        {
            _fenced.Add(victim);
            tracker.Suspensions.Add(eviction.Silo, epoch);
        }
        else if (_dead.Add(victim))
            Evicted.Add(victim);
    }
}
