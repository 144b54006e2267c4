namespace OrleansMl.Contracts.Serving;

/// <summary>An HTTP request to replace a model's serving policy.</summary>
public sealed record ServingPolicyRequest
{
    /// <summary>The whole new policy.</summary>
    public required ServingPolicy Policy { get; init; }

    /// <summary>The revision that the current policy must have in order to be replaced, or null to skip the check.</summary>
    public long? Expected { get; init; }

    /// <summary>An idempotency key chosen by the caller. Repeating a request with the same key returns the original response.</summary>
    public string? CommandId { get; init; }

    /// <summary>
    /// Whether to apply the policy even if a serving silo cannot load one of the model versions that the policy routes requests to.
    /// </summary>
    public bool Force { get; init; }
}
