namespace OrleansMl.Services.Membership;

/// <summary>The outcomes of the probes on one link. Not thread-safe.</summary>
internal sealed class LinkHistory(TimeProvider time)
{
    /// <summary>The time between rounds of probes.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>How long a response counts as current. Orleans needs at least this long to declare a silo dead.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(3);

    // A single probe also fails when this process was suspended while it waited.
    private const int MinFailures = 2;

    // The round after an unanswered probe must see it, even if its timer fires early.
    private static readonly TimeSpan LateAfter = 1.75 * Period;

    private long? _upSince;
    private int _failures;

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
            (ConfirmedAt, _upSince, _failures) = (sentAt, _upSince ?? sentAt, 0);
            PresumedUpAt = Math.Max(PresumedUpAt, sentAt);
        }
        else if (++_failures >= MinFailures)
        {
            _upSince = null;
        }
    }
}
