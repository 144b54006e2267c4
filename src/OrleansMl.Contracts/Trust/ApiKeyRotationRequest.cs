namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to rotate a key's secret.</summary>
public sealed record ApiKeyRotationRequest
{
    /// <summary>The number of seconds for which the old secret remains valid, 0 to 2,592,000 (30 days). Default: 86,400 (one day).</summary>
    public double? GraceSeconds { get; init; }

    /// <summary>An idempotency key chosen by the caller: a repeated request creates no second secret, and its response has no secret.</summary>
    public string? CommandId { get; init; }
}
