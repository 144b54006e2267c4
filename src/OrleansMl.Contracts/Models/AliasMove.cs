namespace OrleansMl.Contracts.Models;

/// <summary>A request to move or remove an alias.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AliasMove")]
public sealed record AliasMove
{
    /// <summary>An idempotency key chosen by the caller: repeating it returns the original response.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The alias: a resource name that is not a number.</summary>
    [Id(1)]
    public required string Alias { get; init; }

    /// <summary>The version; null removes the alias.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>If given, the alias moves only if it currently points to this version; 0 means that it must be unset.</summary>
    [Id(3)]
    public int? Expected { get; init; }

    /// <summary>The reason for the move.</summary>
    [Id(4)]
    public string Reason { get; init; } = "";

    /// <summary>The caller who made the request.</summary>
    [Id(5)]
    public string By { get; init; } = "";
}
