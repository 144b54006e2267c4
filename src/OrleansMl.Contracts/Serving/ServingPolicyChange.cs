namespace OrleansMl.Contracts.Serving;

/// <summary>A request to replace a model's serving policy.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingPolicyChange")]
public sealed record ServingPolicyChange
{
    /// <summary>An idempotency key chosen by the caller. Repeating a request with the same key returns the original response.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The whole new policy.</summary>
    [Id(1)]
    public required ServingPolicy Policy { get; init; }

    /// <summary>The policy is replaced only if its current revision equals this number. Null skips the check.</summary>
    [Id(2)]
    public long? Expected { get; init; }

    /// <summary>The caller who makes the change.</summary>
    [Id(3)]
    public string By { get; init; } = "";
}
