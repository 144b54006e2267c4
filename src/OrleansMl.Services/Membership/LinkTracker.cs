using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Turns probe outcomes into this silo's report and status. It does no I/O, and is not thread-safe.</summary>
/// <param name="timeout">How long a silo may stay half-connected.</param>
internal sealed class LinkTracker(SiloAddress self, TimeSpan timeout, TimeProvider time)
{
    // An evicted silo that never returns must not keep the alert active forever.
    private static readonly TimeSpan EvictionMemory = TimeSpan.FromHours(1);

    // After an outage, pooled connections stay stuck until TCP retransmits or their commands time out.
    private static readonly TimeSpan ReconnectionTime = TimeSpan.FromSeconds(20);

    private readonly LinkHistory _database = new(time);
    private readonly Dictionary<SiloAddress, Peer> _peers = [];
    private readonly Dictionary<string, (BrokenLink Link, long At)> _evictions = [];
    private IReadOnlyDictionary<SiloAddress, string> _names = new Dictionary<SiloAddress, string>();
    private List<LinkFault> _halfConnected = [];
    private long _membersReadAt = time.GetTimestamp();
    private long _lastConfirmedAt = time.GetTimestamp();
    private long? _databaseBrokenAt;
    private bool _isRemoved;
    private string? _cutOff;

    public IEnumerable<SiloAddress> Peers => _peers.Keys;

    /// <summary>When the last database probe that found this silo unfenced was sent.</summary>
    public long? DatabaseConfirmedAt => _database.ConfirmedAt;

    /// <summary>A timestamp at which every other silo still considered this one a member; null if there is none or the silo is cut off.</summary>
    public long? PeersConfirmedAt { get; private set; }

    /// <summary>The link of a silo that this silo should declare dead, as of the last <see cref="Evaluate"/>.</summary>
    public LinkFault? Eviction { get; private set; }

    public LinkReport Report =>
        new()
        {
            DatabaseUp = _database.Up,
            DatabaseDown = _database.Down,
            Reached = _peers
                .Where(peer => peer.Value.Link.IsCurrent)
                .Select(peer => peer.Key)
                .ToArray(),
            Unreachable = _peers
                .Where(peer => peer.Value.Link.Down > TimeSpan.Zero)
                .ToDictionary(peer => peer.Key, peer => peer.Value.Link.Down),
        };

    public void SetMembers(IReadOnlyDictionary<SiloAddress, string> members)
    {
        foreach (var fault in _halfConnected.Where(fault => !members.ContainsKey(fault.Silo)))
            _evictions[_names[fault.Silo]] = (
                Describe(fault, isEvicted: true),
                time.GetTimestamp()
            );
        _halfConnected = [];

        foreach (var (name, eviction) in _evictions.ToList())
        {
            if (members.Values.Contains(name) || time.GetElapsedTime(eviction.At) > EvictionMemory)
                _evictions.Remove(name);
        }

        foreach (var gone in _peers.Keys.Except(members.Keys).ToList())
            _peers.Remove(gone);
        foreach (var silo in members.Keys.Where(silo => !silo.Equals(self)))
            _peers.TryAdd(silo, new Peer(new LinkHistory(time)));
        (_names, _membersReadAt) = (members, time.GetTimestamp());
    }

    /// <summary>Records a database probe's outcome, which is null if there was no response.</summary>
    public void RecordDatabase(long sentAt, bool? isFenced)
    {
        _isRemoved |= isFenced is true;
        _database.Record(sentAt, isFenced is not null);
    }

    /// <summary>Records a peer's report, which is null if there was no response.</summary>
    public void RecordPeer(SiloAddress silo, long sentAt, LinkReport? report)
    {
        if (!_peers.TryGetValue(silo, out var peer))
            return;

        peer.Link.Record(sentAt, report is not null);
        if (report is not null && peer.Link.ConfirmedAt == sentAt)
            peer.Report = report;
    }

    /// <summary>Records that another silo knows this one to be dead.</summary>
    public void RecordRemoval() => _isRemoved = true;

    public LinkStatus Evaluate()
    {
        var own = Report;
        var reports = _peers
            .Where(peer => peer.Value.Link.IsCurrent)
            .ToDictionary(peer => peer.Key, peer => peer.Value.Report!);
        reports[self] = own;
        var view = new LinkView(self, [.. _names.Keys], reports);

        _halfConnected = [.. view.FindHalfConnected()];
        _cutOff = ExplainCutOff(view, own);
        Eviction = _isRemoved ? null : view.FindEviction(timeout, _evictions.Count);
        PeersConfirmedAt =
            _cutOff is null && _peers.Values.All(peer => peer.Link.ConfirmedAt is not null)
                ? _peers.Values.Select(peer => peer.Link.ConfirmedAt).Append(_membersReadAt).Min()
                : null;
        if (_cutOff is null)
            _lastConfirmedAt = Math.Max(
                _lastConfirmedAt,
                Math.Max(PeersConfirmedAt ?? long.MinValue, DatabaseConfirmedAt ?? long.MinValue)
            );

        var lacksDatabase = own.DatabaseDown > TimeSpan.Zero;
        if (own.DatabaseDown >= LinkView.BrokenAfter)
            _databaseBrokenAt = time.GetTimestamp();

        List<BrokenLink> broken = [.. view.Broken.Select(fault => Describe(fault))];
        return new LinkStatus
        {
            Broken = broken,
            Outage = ExplainOutage(broken),
            Evictions = [.. _evictions.Values.Select(eviction => eviction.Link)],
            CutOff = _cutOff,
            LacksDatabase = lacksDatabase,
            Unconfirmed =
                _isRemoved ? TimeSpan.MaxValue
                : _cutOff is not null || (lacksDatabase && !IsRecent(PeersConfirmedAt))
                    ? time.GetElapsedTime(_lastConfirmedAt)
                : TimeSpan.Zero,
        };
    }

    public BrokenLink Describe(LinkFault fault, bool isEvicted = false)
    {
        var (silo, peer) = (_names[fault.Silo], fault.Peer is null ? null : _names[fault.Peer]);
        var target = peer is null ? "the database" : $"silo {peer}";
        return new BrokenLink
        {
            Silo = silo,
            Peer = peer,
            Description = isEvicted
                ? $"Silo {silo} was removed from the cluster because it could not reach {target}."
                : $"Silo {silo} cannot reach {target}.",
        };
    }

    private bool IsRecent(long? timestamp) =>
        timestamp is { } at && time.GetElapsedTime(at) < LinkHistory.Validity;

    private string? ExplainOutage(List<BrokenLink> broken)
    {
        if (broken.Count > 0)
            return string.Join(' ', broken.Select(link => link.Description));

        return _databaseBrokenAt is { } at && time.GetElapsedTime(at) < ReconnectionTime
            ? $"Silo {_names[self]} is still reconnecting to the database."
            : null;
    }

    private string? ExplainCutOff(LinkView view, LinkReport own)
    {
        if (_isRemoved)
            return $"Silo {_names[self]} was removed from the cluster.";
        if (_halfConnected.Find(fault => fault.Silo.Equals(self)) is { } fault)
            return $"{Describe(fault).Description} Other silos can.";
        if (view.IsInMinority)
            return $"Silo {_names[self]} can reach neither the database nor most of the other silos.";

        // After an eviction, the other silos stop responding. Their silence must not pass for a shared outage.
        var mayBeEvicted = own.DatabaseDown > TimeSpan.Zero && own.Reached.Count < _peers.Count;
        return mayBeEvicted ? _cutOff : null;
    }

    private sealed record Peer(LinkHistory Link)
    {
        public LinkReport? Report { get; set; }
    }
}
