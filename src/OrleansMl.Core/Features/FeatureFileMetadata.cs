using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

public sealed record FeatureFileMetadata
{
    /// <summary>The kind of each event value.</summary>
    public required IReadOnlyList<ColumnKind> Kinds { get; init; }

    /// <summary>Whether events have an availability time.</summary>
    public bool HasKnown { get; init; }

    public long Keys { get; init; }

    public long Events { get; init; }

    /// <summary>The latest event time, or null if there are no events.</summary>
    public long? Newest { get; init; }

    /// <summary>Events that a correction replaces; null: none.</summary>
    public long? Corrected { get; init; }

    /// <summary>Events that arrived after another event of the same key and time, but have another identity; null: none.</summary>
    public long? SameTime { get; init; }

    /// <summary>The earliest event time; null if there are no events, or the file does not record it.</summary>
    public long? Oldest { get; init; }

    /// <summary>Whether a key's block also holds its events of all earlier files of the view, which readers then skip.</summary>
    public bool IsComplete { get; init; }
}
