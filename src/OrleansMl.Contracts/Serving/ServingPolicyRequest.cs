namespace OrleansMl.Contracts.Serving;

/// <summary>An HTTP request to replace a model's serving policy.</summary>
public sealed record ServingPolicyRequest
{
    /// <summary>The whole new policy.</summary>
    public required ServingPolicy Policy { get; init; }

    /// <summary>The policy is replaced only if its current revision equals this number. Null skips the check.</summary>
    public long? Expected { get; init; }

    /// <summary>An idempotency key chosen by the caller. Repeating a request with the same key returns the original response.</summary>
    public string? CommandId { get; init; }

    /// <summary>
    /// Whether to apply the policy even if it routes requests to a model version that fails to load on a serving silo.
    /// </summary>
    public bool Force { get; init; }
}
