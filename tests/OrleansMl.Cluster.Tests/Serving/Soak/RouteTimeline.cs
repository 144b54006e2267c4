using System.Globalization;

namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>
/// The routing history of a model reference. A change may apply from its request; the previous route may apply until the acknowledgment plus
/// the refresh interval. Times are process timestamps. Thread-safe.
/// </summary>
internal sealed class RouteTimeline(
    string name,
    TimeProvider time,
    TimeSpan grace,
    Func<string, RouteTimeline>? aliases = null
)
{
    // Beyond six standard deviations a count of independent draws is off by less than one in 500 million.
    private const double Deviations = 6;
    private const int LeastToJudgeShares = 200;

    private readonly Lock _gate = new();
    private readonly List<RouteChange> _changes = [];

    public string Name => name;

    /// <summary>Records a change before it is requested.</summary>
    public RouteChange Begin(params IReadOnlyList<(string Version, double Part)> shares)
    {
        lock (_gate)
        {
            var change = new RouteChange(shares, time.GetTimestamp());
            _changes.Add(change);
            return change;
        }
    }

    /// <summary>Records a change's acknowledgment.</summary>
    public void Acknowledge(RouteChange change)
    {
        lock (_gate)
            change.Acknowledged = time.GetTimestamp();
    }

    /// <summary>Checks a response's version and counts it for its target.</summary>
    /// <param name="version">The version that served the call.</param>
    /// <param name="started">When the call began, before its first try.</param>
    /// <param name="ended">When the response arrived.</param>
    /// <returns>How long before the call an acknowledged change had removed the version; zero if it was routed, null if it never was.</returns>
    public TimeSpan? Lateness(int version, long started, long ended)
    {
        lock (_gate)
        {
            TimeSpan? least = null;
            long? superseded = null;
            for (var i = _changes.Count - 1; i >= 0; i--)
            {
                var change = _changes[i];
                if (change.Begun > ended)
                    continue;
                var (share, inner) = Find(change, version, started, ended);
                if (share >= 0)
                {
                    var outer = superseded is { } since
                        ? time.GetElapsedTime(since, started)
                        : TimeSpan.Zero;
                    var late = outer > inner ? outer : inner;
                    if (least is null || late < least)
                        least = late;
                    if (
                        i == _changes.Count - 1
                        && change.Acknowledged is { } holds
                        && time.GetElapsedTime(holds, started) >= grace
                    )
                        change.Count(share);
                }
                if (change.Acknowledged is { } at && at <= started)
                    superseded = at;
                if (least == TimeSpan.Zero)
                    break;
            }
            return least;
        }
    }

    /// <summary>Changes that were not acknowledged, or after which no answer showed that they held.</summary>
    public IReadOnlyList<string> Unseen()
    {
        List<string> unseen = [];
        lock (_gate)
        {
            foreach (var change in _changes)
            {
                var calls = change.Answers.Sum();
                if (change.Acknowledged is null)
                    unseen.Add($"{name}: the change to {Text(change)} was not acknowledged");
                else if (calls == 0)
                    unseen.Add($"{name}: no call was made while {Text(change)} held");
            }
        }
        return unseen;
    }

    /// <summary>Lists the changes whose observed traffic split was off.</summary>
    public IReadOnlyList<string> Skewed()
    {
        List<string> skewed = [];
        lock (_gate)
        {
            foreach (var change in _changes)
            {
                var calls = change.Answers.Sum();
                if (calls < LeastToJudgeShares)
                    continue;
                for (var share = 0; share < change.Shares.Count; share++)
                {
                    var part = change.Shares[share].Part;
                    var expected = calls * part;
                    var allowed = Deviations * Math.Sqrt(calls * part * (1 - part));
                    if (Math.Abs(change.Answers[share] - expected) > allowed + 1)
                        skewed.Add(
                            $"{name}: {change.Answers[share]} of {calls} calls went to '{change.Shares[share].Version}' while {Text(change)} held, expected {expected:F0} ± {allowed:F0}"
                        );
                }
            }
        }
        return skewed;
    }

    /// <summary>The number of changes with enough calls to check their split.</summary>
    public int Judged
    {
        get
        {
            lock (_gate)
                return _changes.Count(change => change.Answers.Sum() >= LeastToJudgeShares);
        }
    }

    private (int Share, TimeSpan Lateness) Find(
        RouteChange change,
        int version,
        long started,
        long ended
    )
    {
        for (var share = 0; share < change.Shares.Count; share++)
        {
            var reference = change.Shares[share].Version;
            if (int.TryParse(reference, CultureInfo.InvariantCulture, out var number))
            {
                if (number == version)
                    return (share, TimeSpan.Zero);
            }
            else if (aliases?.Invoke(reference).Lateness(version, started, ended) is { } late)
            {
                return (share, late);
            }
        }
        return (-1, default);
    }

    private static string Text(RouteChange change) =>
        string.Join(" + ", change.Shares.Select(share => $"{share.Version}×{share.Part:0.##}"));
}
