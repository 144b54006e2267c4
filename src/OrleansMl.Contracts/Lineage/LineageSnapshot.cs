namespace OrleansMl.Contracts.Lineage;

/// <summary>The transitive upstream or downstream lineage of a resource.</summary>
public sealed record LineageSnapshot
{
    /// <summary>The resource.</summary>
    public required string Thing { get; init; }

    /// <summary>The steps, nearest first.</summary>
    public required IReadOnlyList<Derivation> Steps { get; init; }

    /// <summary>Whether there are more steps than fit in one response.</summary>
    public bool More { get; init; }
}
