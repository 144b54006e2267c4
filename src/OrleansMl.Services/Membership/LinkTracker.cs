using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Turns probe outcomes into this silo's report and status. It does no I/O, and is not thread-safe.</summary>
/// <param name="timeout">How long a silo may stay half-connected.</param>
/// <param name="isSuspendable">Whether witnesses should suspend this silo instead of declaring it dead.</param>
internal sealed class LinkTracker(
    SiloAddress self,
    TimeSpan timeout,
    TimeProvider time,
    bool isSuspendable = false
)
{
    // A constant, so that a healthy cluster's traffic per silo does not grow with its size.
    private const int ProbesPerRound = 3;

    // An evicted silo that never returns must not keep the alert active forever.
    private static readonly TimeSpan EvictionMemory = TimeSpan.FromHours(1);

    private static readonly LinkStatus Healthy = new();

    private readonly LinkHistory _database = new(time);
    private readonly Dictionary<SiloAddress, Peer> _peers = [];
    private readonly Dictionary<string, (BrokenLink Link, long At)> _evictions = [];
    private IReadOnlyDictionary<SiloAddress, string> _names = new Dictionary<SiloAddress, string>();
    private List<LinkFault> _halfConnected = [];
    private long _membersReadAt = time.GetTimestamp();
    private long _lastConfirmedAt = time.GetTimestamp();
    private long? _databaseBrokenAt;
    private (string Silo, long At)? _lastHalfConnected;
    private bool _isRemoved;
    private bool _isFenced;
    private string? _outdated;
    private string? _writeProblem;
    private string? _cutOff;

    public Suspensions Suspensions { get; } = new(self, isSuspendable);

    /// <summary>Whether this silo is suspended, although all of its links have been working for a while.</summary>
    public bool MayResume =>
        Suspensions.IsSuspended
        && !_isRemoved
        && _outdated is null
        && _database.Up >= LinkView.BrokenAfter
        && _peers.Values.All(peer =>
            peer.Link.Up >= LinkView.BrokenAfter
            && peer.Report?.Unreachable.ContainsKey(self) is false
        );

    /// <summary>Whether a peer or the fence has shown that this silo was declared dead.</summary>
    public bool IsDeclaredDead => _isRemoved && _outdated is null;

    /// <summary>Whether every peer has either just probed the database, and so knows of an earlier rollback, or is cut off for lacking it.</summary>
    public bool ArePeersInformed =>
        _peers.Values.All(peer =>
            peer.Link.IsCurrent
            && (
                peer.Report!.DatabaseUp > TimeSpan.Zero
                || peer.Report.DatabaseDown >= LinkView.BrokenAfter
            )
        );

    /// <summary>When the last database probe that found this silo unfenced was sent.</summary>
    public long? DatabaseConfirmedAt => _database.ConfirmedAt;

    /// <summary>A timestamp at which no other silo had taken over this one's grains; null if there is none or the silo is cut off.</summary>
    public long? ConfirmedAt { get; private set; }

    /// <summary>The link of a silo that this silo should declare dead, as of the last <see cref="Evaluate"/>.</summary>
    public LinkFault? Eviction { get; private set; }

    public LinkReport Report
    {
        get
        {
            var suspended = Suspensions.Known;
            var suspectsFault =
                _database.IsLate
                || _isFenced
                || suspended.Count > 0
                || _peers.Values.Any(peer => peer.Link.IsLate);
            var knowsOfFault = suspectsFault || CurrentPeers.Any(peer => peer.Report!.ShowsFault);
            return new()
            {
                DatabaseUp = _database.Up,
                DatabaseDown = _database.Down,
                IsDatabaseFlapping = _database.IsFlapping,
                IsReconnecting = IsReconnecting,
                Reached = knowsOfFault ? CurrentPeers.Select(peer => peer.Silo).ToArray() : [],
                Unreachable = _peers
                    .Values.Where(peer => peer.Link.Down > TimeSpan.Zero)
                    .ToDictionary(peer => peer.Silo, peer => peer.Link.Down),
                Epoch = Suspensions.Epoch,
                Suspended = suspended,
                SuspectsFault = suspectsFault,
                KnowsOfFault = knowsOfFault,
            };
        }
    }

    private bool IsReconnecting =>
        _databaseBrokenAt is { } at && time.GetElapsedTime(at) < LinkHistory.RecoveryTime;

    private bool IsRecovering =>
        _lastHalfConnected is var (_, at) && time.GetElapsedTime(at) < LinkHistory.RecoveryTime;

    private IEnumerable<Peer> CurrentPeers => _peers.Values.Where(peer => peer.Link.IsCurrent);

    /// <summary>Returns the peers to probe in this round: a few in turn, or all of them at any sign of a fault.</summary>
    /// <param name="hasSlowCalls">Whether a call of this silo may be waiting on a link whose turn has not come.</param>
    public SiloAddress[] StartRound(long sentAt, bool hasSlowCalls)
    {
        var probesAll =
            hasSlowCalls
            || Report.KnowsOfFault
            || CurrentPeers.Any(peer => peer.Report!.KnowsOfFault);

        // Ties go by the distance on Orleans' ring, so that the silos do not all choose the same peers.
        var targets = _peers
            .Values.OrderBy(peer => peer.Link.ProbedAt)
            .ThenBy(peer =>
                unchecked((uint)(peer.Silo.GetConsistentHashCode() - self.GetConsistentHashCode()))
            )
            .Where((peer, index) => probesAll || index < ProbesPerRound || !peer.Link.IsAnswered)
            .ToList();

        foreach (var peer in targets)
            peer.Link.RecordSent(sentAt);
        return [.. targets.Select(peer => peer.Silo)];
    }

    /// <summary>Returns the epoch in which a peer can be suspended, or zero if it must be declared dead.</summary>
    public int EpochOf(SiloAddress silo) => _peers.GetValueOrDefault(silo)?.Report?.Epoch ?? 0;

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
            _peers.TryAdd(silo, new Peer(silo, new LinkHistory(time)));
        _names = members;
        _membersReadAt = time.GetTimestamp();
    }

    /// <summary>Records a database probe's outcome, which is null if there was no response.</summary>
    /// <param name="outdated">The reason why this silo must drop its state after a rollback of the database, or null.</param>
    /// <param name="writeProblem">The reason why the database commits nothing, or null.</param>
    public void RecordDatabase(
        long sentAt,
        bool? isFenced,
        string? outdated = null,
        string? writeProblem = null
    )
    {
        _outdated = outdated;
        _writeProblem = writeProblem;
        _isRemoved |= isFenced is true && !isSuspendable;
        _isFenced = isFenced ?? _isFenced;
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
        if (IsHealthy(own))
            return Confirm();

        var reports = CurrentPeers.ToDictionary(peer => peer.Silo, peer => peer.Report!);
        var suspended = Suspensions.Update(reports);
        var isExcluded = _isRemoved || _isFenced || Suspensions.IsSuspended;
        reports[self] = own;
        var view = new LinkView(self, [.. _names.Keys], reports);

        _halfConnected = [.. view.FindHalfConnected()];
        _cutOff = ExplainCutOff(view, own);
        // The reports of a few peers cannot show whether most silos share a fault.
        var hasAskedAll = _peers.Values.All(peer => peer.Link.IsCurrent || peer.Link.IsLate);
        Eviction =
            isExcluded || !hasAskedAll
                ? null
                : view.FindEviction(timeout, _evictions.Count, suspended);
        UpdateConfirmation();

        var lacksDatabase = own.DatabaseDown > TimeSpan.Zero;
        if (own.DatabaseDown >= LinkView.BrokenAfter)
            _databaseBrokenAt = time.GetTimestamp();

        // No request of another silo waits for a suspended silo's database.
        bool IsBlocking(LinkFault fault) =>
            fault.Peer is not null || fault.Silo.Equals(self) || !suspended.Contains(fault.Silo);

        if (_halfConnected.Find(IsBlocking) is { } blocking)
            _lastHalfConnected = (_names[blocking.Silo], time.GetTimestamp());

        return new LinkStatus
        {
            Broken = [.. view.Broken.Select(fault => Describe(fault))],
            Outage = ExplainOutage(
                [.. view.Broken.Where(IsBlocking)],
                reports.Where(report => !suspended.Contains(report.Key)).ToDictionary()
            ),
            Suspended = suspended,
            IsSuspended = Suspensions.IsSuspended,
            Evictions = [.. _evictions.Values.Select(eviction => eviction.Link)],
            CutOff = _cutOff,
            LacksDatabase = lacksDatabase,
            Unconfirmed =
                isExcluded ? TimeSpan.MaxValue
                : _cutOff is not null || (lacksDatabase && !IsRecent(ConfirmedAt))
                    ? time.GetElapsedTime(_lastConfirmedAt)
                : TimeSpan.Zero,
        };
    }

    public BrokenLink Describe(LinkFault fault, bool isEvicted = false)
    {
        var silo = _names[fault.Silo];
        var peer = fault.Peer is null ? null : _names[fault.Peer];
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

    // The usual case, several times a second, in which an evaluation has nothing to explain or decide.
    private bool IsHealthy(LinkReport own) =>
        !own.KnowsOfFault
        && IsQuiet(own)
        && !_isRemoved
        && _outdated is null
        && _writeProblem is null
        && _evictions.Count == 0
        && !IsRecovering
        && _peers.Values.All(peer => !peer.Link.IsCurrent || IsQuiet(peer.Report!));

    private static bool IsQuiet(LinkReport report) =>
        report
            is {
                ShowsFault: false,
                IsDatabaseFlapping: false,
                IsReconnecting: false,
                Suspended: null or { Count: 0 },
            };

    private LinkStatus Confirm()
    {
        _halfConnected.Clear();
        _cutOff = null;
        Eviction = null;
        UpdateConfirmation();
        return Healthy;
    }

    private void UpdateConfirmation()
    {
        ConfirmedAt = _cutOff is null ? FindConfirmation() : null;
        if (_cutOff is null)
            _lastConfirmedAt = Math.Max(
                _lastConfirmedAt,
                Math.Max(ConfirmedAt ?? long.MinValue, DatabaseConfirmedAt ?? long.MinValue)
            );
    }

    // Either all peers confirm the membership, or the database does, because a successor first fences this silo there.
    // The database alone does not count once a peer is silent: removal is then likely, and reads must not be stale.
    private long? FindConfirmation()
    {
        var byPeers = _membersReadAt;
        var byDatabase = Math.Min(_membersReadAt, DatabaseConfirmedAt ?? long.MinValue);
        foreach (var (_, link) in _peers.Values)
        {
            if (link.ConfirmedAt is not { } confirmedAt)
                return null;
            byPeers = Math.Min(byPeers, confirmedAt);
            if (!link.IsAnswered)
                byDatabase = Math.Min(byDatabase, link.PresumedUpAt);
        }

        return Math.Max(byPeers, byDatabase);
    }

    private bool IsRecent(long? timestamp) =>
        timestamp is { } at && time.GetElapsedTime(at) < LinkHistory.Validity;

    private string? ExplainOutage(
        List<LinkFault> broken,
        Dictionary<SiloAddress, LinkReport> serving
    )
    {
        if (broken.Count > 0)
            return string.Join(' ', broken.Select(fault => Describe(fault).Description));
        if (_writeProblem is not null)
            return _writeProblem;
        if (Find(report => report.IsDatabaseFlapping) is { } flapping)
            return $"Silo {_names[flapping]} keeps losing the database.";
        if ((IsReconnecting ? self : Find(report => report.IsReconnecting)) is { } reconnecting)
            return $"Silo {_names[reconnecting]} is still reconnecting to the database.";

        // Whether the link has healed or its silo was evicted, calls still wait: for lost messages, or until the grains have moved.
        return IsRecovering
            ? $"The cluster is recovering from a broken link of silo {_lastHalfConnected!.Value.Silo}."
            : null;

        SiloAddress? Find(Func<LinkReport, bool> matches) =>
            serving.FirstOrDefault(report => matches(report.Value)).Key;
    }

    private string? ExplainCutOff(LinkView view, LinkReport own)
    {
        if (_outdated is not null)
            return _outdated;
        if (_isRemoved)
            return $"Silo {_names[self]} was removed from the cluster.";
        if (_isFenced || Suspensions.IsSuspended)
            return $"OrleansMl is suspended on silo {_names[self]} until that silo reaches the database and all other silos.";
        if (_halfConnected.Find(fault => fault.Silo.Equals(self)) is { } fault)
            return $"{Describe(fault).Description} Other silos can.";
        if (view.IsInMinority)
            return $"Silo {_names[self]} can reach neither the database nor most of the other silos.";

        // After an eviction, the other silos stop responding. Their silence must not pass for a shared outage.
        var mayBeEvicted = own.DatabaseDown > TimeSpan.Zero && own.Reached.Count < _peers.Count;
        return mayBeEvicted ? _cutOff : null;
    }

    private sealed record Peer(SiloAddress Silo, LinkHistory Link)
    {
        public LinkReport? Report { get; set; }
    }
}
