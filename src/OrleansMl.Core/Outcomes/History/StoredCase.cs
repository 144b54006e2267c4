using OrleansMl.Core.Outcomes.Delays;

namespace OrleansMl.Core.Outcomes.History;

/// <summary>A stored prediction with what is known of its outcome, and of the way by which a report would reach it.</summary>
public readonly record struct StoredCase(OutcomeCase Case)
{
    /// <summary>Whether its request had no value for the key.</summary>
    public bool LacksKey { get; init; }

    /// <summary>The reference of its prediction, which marks the rows of a table.</summary>
    public string? Reference { get; init; }

    /// <summary>The version that made its prediction.</summary>
    public int Version { get; init; }

    /// <summary>Whether its label is the default outcome, which nobody reported.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether a cycle has decided that it never becomes a row.</summary>
    public bool IsLeftOut { get; init; }
}
