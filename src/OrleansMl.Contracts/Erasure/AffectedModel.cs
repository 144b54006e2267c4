using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Erasure;

/// <summary>A model version that was trained on erased rows, or that contains an erased value.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AffectedModel")]
public sealed record AffectedModel
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    /// <summary>Why the version is affected.</summary>
    [Id(1)]
    public required string Reason { get; init; }

    /// <summary>The version that the erasure trained in its place, if any.</summary>
    [Id(2)]
    public ModelVersionId? Replacement { get; init; }

    /// <summary>Whether the version was permanently deleted.</summary>
    [Id(3)]
    public bool IsDeleted { get; init; }

    /// <summary>Why the version was not replaced or deleted, or how its replacement differs.</summary>
    [Id(4)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
