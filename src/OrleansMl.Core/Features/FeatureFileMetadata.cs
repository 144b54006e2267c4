using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>What a feature file says of itself.</summary>
public sealed record FeatureFileMetadata
{
    /// <summary>What each value of its events is.</summary>
    public required IReadOnlyList<ColumnKind> Kinds { get; init; }

    /// <summary>Whether its events have a moment from which they were known.</summary>
    public bool HasKnown { get; init; }

    /// <summary>Keys.</summary>
    public long Keys { get; init; }

    /// <summary>Events.</summary>
    public long Events { get; init; }

    /// <summary>The newest event's moment; null: there is none.</summary>
    public long? Newest { get; init; }

    /// <summary>Events that a correction replaces; null: none.</summary>
    public long? Corrected { get; init; }

    /// <summary>Events that arrived after another event of the same key and time, but have another identity; null: none.</summary>
    public long? SameTime { get; init; }
}
