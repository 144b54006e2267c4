namespace OrleansMl.Services.Membership;

/// <summary>The outcomes of the probes on one link. Not thread-safe.</summary>
internal sealed class LinkHistory(TimeProvider time)
{
    /// <summary>The time between rounds of probes.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>How long a response counts as current. Orleans needs at least this long to declare a silo dead.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(3);

    /// <summary>How long a connection may stay stuck after a break, until TCP retransmits or its command times out.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(20);

    // A single probe also fails when this process was suspended while it waited.
    private const int MinFailures = 2;

    // The round after an unanswered probe must see it, even if its timer fires early.
    private static readonly TimeSpan LateAfter = 1.75 * Period;

    // A probe's default timeout, and some slack for its timer.
    private static readonly TimeSpan PromptFailure = Validity + (Period / 2);

    private long? _upSince;
    private int _failures;
    private long? _failedAt;
    private bool _hasRecovered;
    private bool _isRepeated;

    /// <summary>When the last successful probe was sent, as a timestamp of the clock.</summary>
    public long? ConfirmedAt { get; private set; }

    /// <summary>When the last probe was sent; null before the first, and for a link that does not use <see cref="RecordSent"/>.</summary>
    public long? ProbedAt { get; private set; }

    /// <summary>The time from which an outage of the link is counted. A link is presumed to work between probes.</summary>
    public long PresumedUpAt { get; private set; } = time.GetTimestamp();

    /// <summary>Whether the last probe has been answered.</summary>
    public bool IsAnswered => ProbedAt <= ConfirmedAt;

    /// <summary>Whether a response is overdue, which is the first sign of a fault.</summary>
    public bool IsLate => !IsAnswered && time.GetElapsedTime(PresumedUpAt) > LateAfter;

    public bool IsCurrent => ConfirmedAt is { } at && time.GetElapsedTime(at) < Validity;

    /// <summary>How long the link has been working; zero unless it is current.</summary>
    public TimeSpan Up =>
        IsCurrent && _upSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>How long the link has been broken; zero unless several probes in a row have failed.</summary>
    public TimeSpan Down =>
        _failures < MinFailures ? TimeSpan.Zero : time.GetElapsedTime(PresumedUpAt);

    /// <summary>
    /// Whether the link broke again soon after it recovered. No break may last long enough to count as an outage, while TCP's backoff
    /// holds a connection through all of them.
    /// </summary>
    public bool IsFlapping => _isRepeated && HasFailedRecently;

    private bool HasFailedRecently => _failedAt is { } at && time.GetElapsedTime(at) < RecoveryTime;

    /// <summary>Records that a probe was sent, on a link that is not probed in every round.</summary>
    public void RecordSent(long sentAt)
    {
        // One period earlier is when the link would last have been confirmed, had it been probed in every round.
        if (IsAnswered)
            PresumedUpAt = Math.Max(
                PresumedUpAt,
                sentAt - (long)(Period.TotalSeconds * time.TimestampFrequency)
            );
        ProbedAt = sentAt;
    }

    /// <summary>Records the outcome of the probe that was sent at a timestamp.</summary>
    public void Record(long sentAt, bool succeeded)
    {
        if (sentAt < ConfirmedAt)
            return;

        if (succeeded)
        {
            ConfirmedAt = sentAt;
            _upSince = _upSince ?? sentAt;
            _failures = 0;
            PresumedUpAt = Math.Max(PresumedUpAt, sentAt);
            _hasRecovered = true;
            return;
        }

        if (++_failures >= MinFailures)
            _upSince = null;

        // A short break fails only one probe. If that failure arrives on time, this process was not suspended.
        if (_failures >= MinFailures || time.GetElapsedTime(sentAt) < PromptFailure)
        {
            _isRepeated = HasFailedRecently && (_hasRecovered || _isRepeated);
            _failedAt = time.GetTimestamp();
            _hasRecovered = false;
        }
    }
}
