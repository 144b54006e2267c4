namespace OrleansMl.Contracts.Serving;

/// <summary>An HTTP request to replace a model's serving policy.</summary>
public sealed record ServingPolicyRequest
{
    /// <summary>The whole new policy.</summary>
    public required ServingPolicy Policy { get; init; }

    /// <summary>If given, the policy is replaced only if this is its current revision.</summary>
    public long? Expected { get; init; }

    /// <summary>An idempotency key chosen by the caller; repeating it returns the original response.</summary>
    public string? CommandId { get; init; }

    /// <summary>Whether to apply the policy even if a serving silo could not load a version to which it routes.</summary>
    public bool Force { get; init; }
}
