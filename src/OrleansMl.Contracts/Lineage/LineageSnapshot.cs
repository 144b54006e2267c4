namespace OrleansMl.Contracts.Lineage;

/// <summary>
/// The lineage of a resource in one direction: upstream to its sources, or downstream to everything derived from it. Indirect
/// derivations are included.
/// </summary>
public sealed record LineageSnapshot
{
    /// <summary>The resource whose lineage is listed.</summary>
    public required string Thing { get; init; }

    /// <summary>The steps in the lineage graph. Those closest to the requested resource come first.</summary>
    public required IReadOnlyList<Derivation> Steps { get; init; }

    /// <summary>Whether some lineage steps were omitted because they did not fit in one response.</summary>
    public bool More { get; init; }
}
