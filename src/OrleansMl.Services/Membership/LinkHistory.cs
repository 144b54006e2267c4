namespace OrleansMl.Services.Membership;

/// <summary>The outcomes of the probes on one link. Not thread-safe.</summary>
internal sealed class LinkHistory(TimeProvider time)
{
    /// <summary>How long a response counts as current. Orleans needs at least this long to declare a silo dead.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(3);

    // A single probe also fails when this process was suspended while it waited.
    private const int MinFailures = 2;

    private readonly long _created = time.GetTimestamp();
    private long? _upSince;
    private int _failures;

    /// <summary>When the last successful probe was sent, as a timestamp of the clock.</summary>
    public long? ConfirmedAt { get; private set; }

    public bool IsCurrent => ConfirmedAt is { } at && time.GetElapsedTime(at) < Validity;

    /// <summary>How long the link has been working; zero unless it is current.</summary>
    public TimeSpan Up =>
        IsCurrent && _upSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>How long the link has been broken; zero unless several probes in a row have failed.</summary>
    public TimeSpan Down =>
        _failures < MinFailures ? TimeSpan.Zero : time.GetElapsedTime(ConfirmedAt ?? _created);

    /// <summary>Records the outcome of the probe that was sent at a timestamp.</summary>
    public void Record(long sentAt, bool succeeded)
    {
        if (sentAt < ConfirmedAt)
            return;

        if (succeeded)
            (ConfirmedAt, _upSince, _failures) = (sentAt, _upSince ?? sentAt, 0);
        else if (++_failures >= MinFailures)
            _upSince = null;
    }
}
