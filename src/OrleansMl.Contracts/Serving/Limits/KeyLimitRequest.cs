namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>An HTTP request to replace an API key's rate limits and quotas.</summary>
public sealed record KeyLimitRequest
{
    /// <summary>The API key's new limits, or null to use the cluster's default limits.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>An idempotency key chosen by the caller. Repeating a request with the same key has no further effect.</summary>
    public string? CommandId { get; init; }
}
