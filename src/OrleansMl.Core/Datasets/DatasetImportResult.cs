using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets;

/// <summary>An import's output: everything that <see cref="DatasetCommit"/> needs except the command ID.</summary>
/// <param name="Shards">The new shards, in the artifact store.</param>
/// <param name="Splits">How rows were split.</param>
/// <param name="Statistics">Statistics of the whole version, including the parent's rows after an append.</param>
/// <param name="Source">A human-readable description of the source.</param>
public sealed record DatasetImportResult(
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<DatasetShard> Shards,
    SplitPolicy Splits,
    IReadOnlyList<SplitStatistics> Statistics,
    string Source
)
{
    /// <summary>Human-readable parsing decisions, one sentence each.</summary>
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The columns that the files have, but that were not read.</summary>
    public IReadOnlyCollection<string> SkippedColumns { get; init; } = [];

    /// <summary>The parsing decisions as options, or null if the format required none.</summary>
    public TableOptions? Form { get; init; }

    /// <summary>The encoding and separator of the first text file, in words; null for other formats.</summary>
    public TableOptions? Layout { get; init; }

    /// <summary>The parent's shards after an append moved rows to other splits; null if they are unchanged.</summary>
    public IReadOnlyList<DatasetShard>? ParentShards { get; init; }

    /// <inheritdoc cref="DatasetOrigin.TableVersion"/>
    public long? TableVersion { get; init; }

    /// <summary>The flagged and treated columns of the whole version.</summary>
    public IReadOnlyList<PersonalColumn> PersonalData { get; init; } = [];

    /// <summary>The image files of the entire version, including those of its parent; null if no column holds image files.</summary>
    public IReadOnlyList<ImagePack>? ImagePacks { get; init; }
}
