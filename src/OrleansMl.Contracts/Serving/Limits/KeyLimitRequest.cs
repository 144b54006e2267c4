namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>An HTTP request to replace a key's limits.</summary>
public sealed record KeyLimitRequest
{
    /// <summary>The limits; null: the cluster's default.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>An idempotency key chosen by the caller; a repeated request has no effect.</summary>
    public string? CommandId { get; init; }
}
