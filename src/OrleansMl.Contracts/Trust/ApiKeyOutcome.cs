namespace OrleansMl.Contracts.Trust;

/// <summary>A durable API key change, with the silos that have applied it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyOutcome")]
public sealed record ApiKeyOutcome
{
    /// <summary>The key's current state.</summary>
    [Id(0)]
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>Whether an earlier call with the same command id already made the change and returned the secret.</summary>
    [Id(1)]
    public bool Repeated { get; init; }

    /// <summary>The silos that have confirmed and applied the change.</summary>
    [Id(2)]
    public IReadOnlyList<string> Confirmed { get; init; } = [];

    /// <summary>The silos that did not confirm in time. They reload the keys within the refresh interval; a silo that cannot reload them denies all keys of the ring once its copy is too old.</summary>
    [Id(3)]
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];
}
