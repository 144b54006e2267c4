namespace OrleansMl.Federated.Jobs;

/// <summary>Paces and counts the attempts at a job's current step. Not persisted, so a new activation retries immediately.</summary>
internal sealed class StepAttempts(int maxAttempts, TimeProvider time)
{
    // Delay before an unacknowledged step is retried, or an undersized cohort is sampled again.
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private DateTimeOffset? _lastAttemptAt;
    private int _failures;

    public string? BlockedReason { get; set; }

    /// <summary>Records an attempt at the current step, unless the previous attempt is too recent.</summary>
    public bool TryBegin()
    {
        if (_lastAttemptAt is { } last && time.GetUtcNow() - last < StepAttempts.RetryInterval)
            return false;
        _lastAttemptAt = time.GetUtcNow();
        return true;
    }

    /// <summary>Counts a failure, and returns whether another attempt is allowed.</summary>
    public bool CountFailure() => ++_failures < maxAttempts;

    public void Reset()
    {
        _lastAttemptAt = null;
        _failures = 0;
        BlockedReason = null;
    }
}
