using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Core.Datasets;

/// <summary>What an import made: all that <see cref="DatasetCommit"/> needs but the command's id.</summary>
/// <param name="Schema">The columns.</param>
/// <param name="Shards">The new shards, in the artifact store.</param>
/// <param name="Splits">How rows were split.</param>
/// <param name="Statistics">Over the whole version, an appended-to parent included.</param>
/// <param name="Source">Where it came from, for people.</param>
public sealed record DatasetImportResult(
    IReadOnlyList<DatasetColumn> Schema,
    IReadOnlyList<DatasetShard> Shards,
    SplitPolicy Splits,
    IReadOnlyList<SplitStatistics> Statistics,
    string Source
)
{
    /// <summary>What was decided about the files, a sentence an entry, for people.</summary>
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The same as options; null where the format left nothing to decide.</summary>
    public TableOptions? Form { get; init; }

    /// <summary>The encoding and separator of the first text file, in words; null for other formats.</summary>
    public TableOptions? Layout { get; init; }

    /// <summary>The parent's shards after an append moved rows to other splits; null if they are unchanged.</summary>
    public IReadOnlyList<DatasetShard>? ParentShards { get; init; }

    /// <summary>The flagged and treated columns of the whole version.</summary>
    public IReadOnlyList<PersonalColumn> PersonalData { get; init; } = [];

    /// <summary>The image files of the entire version, including those of its parent; null if no column holds image files.</summary>
    public IReadOnlyList<ImagePack>? ImagePacks { get; init; }
}
