namespace OrleansMl.Contracts.Serving;

/// <summary>The current serving policy of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingPolicySnapshot")]
public sealed record ServingPolicySnapshot
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The revision number, incremented on each change, or 0 if the policy was never set.</summary>
    [Id(1)]
    public required long Revision { get; init; }

    /// <summary>The policy.</summary>
    [Id(2)]
    public required ServingPolicy Policy { get; init; }

    /// <summary>When the policy was last changed, or null if the policy was never set.</summary>
    [Id(3)]
    public DateTimeOffset? ChangedAt { get; init; }

    /// <summary>The caller who last changed the policy.</summary>
    [Id(4)]
    public string ChangedBy { get; init; } = "";
}
