using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Erasure;

/// <summary>A model version that was trained on erased rows, or that contains an erased value.</summary>
public sealed record AffectedModel
{
    /// <summary>The version.</summary>
    public required ModelVersionId Version { get; init; }

    /// <summary>Why the version is affected.</summary>
    public required string Reason { get; init; }

    /// <summary>The version that the erasure trained in its place, if any.</summary>
    public ModelVersionId? Replacement { get; init; }

    /// <summary>Whether the version was permanently deleted.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>Why the version was not replaced or deleted, or how its replacement differs.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
