namespace OrleansMl.Core.Limits;

/// <summary>The admission decision for a request.</summary>
/// <param name="Cause">The reason for a rejection.</param>
/// <param name="RetryAfter">The time until a retry may succeed. Zero means unknown or never.</param>
/// <param name="Quota">The exhausted quota, or empty if none.</param>
public readonly record struct LimitVerdict(
    LimitCause Cause,
    TimeSpan RetryAfter = default,
    string Quota = ""
)
{
    public bool IsAdmitted => Cause == LimitCause.None;

    /// <summary>Whether waiting for the cluster may change the verdict.</summary>
    public bool IsOpen => Cause is LimitCause.Share or LimitCause.Quota;
}
