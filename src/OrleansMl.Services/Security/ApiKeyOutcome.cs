using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Security;

/// <summary>The result of changing an API key. The change is stored durably, and the result lists the silos that have applied it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyOutcome")]
public sealed record ApiKeyOutcome
{
    /// <summary>The key's current state.</summary>
    [Id(0)]
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>
    /// Whether this call repeated an earlier call with the same command id. If true, the earlier call already made the change and returned
    /// the secret.
    /// </summary>
    [Id(1)]
    public bool Repeated { get; init; }

    /// <summary>The silos that have confirmed and applied the change.</summary>
    [Id(2)]
    public IReadOnlyList<string> Confirmed { get; init; } = [];

    /// <summary>
    /// The silos that did not confirm the change in time. A silo that missed the change applies it the next time it reloads the API keys.
    /// If reloading keeps failing for <c>KeyRing:StaleSeconds</c> seconds, the silo's copy of the keys may be outdated. The silo then
    /// rejects all stored API keys.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];
}
