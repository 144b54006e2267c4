using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>How far a dataset has read its source. It is part of a version, so rows and position are committed together.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSync")]
public sealed record DatasetSync
{
    /// <summary>The source that the next sync reads.</summary>
    [Id(0)]
    public required DatasetSource From { get; init; }

    /// <summary>The import options that later syncs reuse.</summary>
    [Id(1)]
    public required DatasetImportOptions Options { get; init; }

    /// <summary>An encrypted file that identifies the rows or objects that were read.</summary>
    [Id(2)]
    public required ArtifactId Position { get; init; }

    /// <summary>The position in words, such as <c>id up to 1042</c>.</summary>
    [Id(3)]
    public string Description { get; init; } = "";

    /// <summary>The last version before the source was last read in full; 0 if there was none. The position does not cover its rows.</summary>
    [Id(4)]
    public int ReplacedVersion { get; init; }

    /// <summary>The number of incremental syncs that led to this position since the source was last read in full.</summary>
    [Id(5)]
    public int Increments { get; init; }

    /// <summary>Whether an erased value was redacted in <see cref="From"/>, so that the next sync must specify its source.</summary>
    [Id(6)]
    public bool IsRedacted { get; init; }
}
