namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to rotate a key's secret.</summary>
public sealed record ApiKeyRotationRequest
{
    /// <summary>The number of seconds for which the old secret remains valid, 0 to 2,592,000 (30 days). Default: 86,400 (one day).</summary>
    public double? GraceSeconds { get; init; }

    /// <summary>
    /// An idempotency key chosen by the caller. A repeated request does not create a second secret. Only the first response contains the
    /// secret.
    /// </summary>
    public string? CommandId { get; init; }
}
