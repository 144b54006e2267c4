namespace OrleansMl.Contracts.Models;

/// <summary>A request to move or remove an alias.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AliasMove")]
public sealed record AliasMove
{
    /// <summary>An idempotency key chosen by the caller. A repeated request with the same key returns the original response.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The name of the alias, which must be a valid resource name and must not be a number.</summary>
    [Id(1)]
    public required string Alias { get; init; }

    /// <summary>The model version that the alias should point to, or null to remove the alias.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>
    /// An optional guard against concurrent changes: the alias moves only if it currently points to this version. Pass 0 to require that
    /// the alias does not exist yet.
    /// </summary>
    [Id(3)]
    public int? Expected { get; init; }

    /// <summary>The reason for the move.</summary>
    [Id(4)]
    public string Reason { get; init; } = "";

    /// <summary>The caller who made the request.</summary>
    [Id(5)]
    public string By { get; init; } = "";

    /// <summary>
    /// Whether automatic promotions to the alias continue after this move. Otherwise a move to an earlier version suspends them, and they stay
    /// suspended until the alias is removed or gets the undone version or a newer one.
    /// </summary>
    [Id(6)]
    public bool Resume { get; init; }

    /// <summary>Whether a rule makes the move instead of a person. It then suspends nothing, and is a conflict while promotions are suspended.</summary>
    [Id(7)]
    public bool IsAutomatic { get; init; }
}
