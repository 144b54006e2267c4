namespace OrleansMl.Contracts.Models;

/// <summary>The decision on whether to promote a version to an alias.</summary>
public sealed record PromotedVersion
{
    /// <summary>The version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The alias.</summary>
    public required string Alias { get; init; }

    /// <summary>Whether the alias now points to the version.</summary>
    public required bool IsPromoted { get; init; }

    /// <summary>The reason for the decision, with the metrics.</summary>
    public required string Reason { get; init; }

    /// <summary>The comparison with the previous version; null if none was made.</summary>
    public ModelComparison? Comparison { get; init; }

    /// <summary>Whether the decision is reproducible for the same versions and rows.</summary>
    public bool IsLasting { get; init; }
}
