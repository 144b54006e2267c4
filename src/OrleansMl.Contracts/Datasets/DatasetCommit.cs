using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A request to create a dataset version from shards that are already in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetCommit")]
public sealed record DatasetCommit
{
    /// <summary>An idempotency key chosen by the caller. Repeating a commit with the same key returns the original response.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The dataset version to append to, which must be the latest version. If the value is null, the new version inherits no rows.</summary>
    [Id(1)]
    public int? AppendTo { get; init; }

    /// <summary>
    /// The columns of the new version. When rows are appended, the columns must have the same names, types and shapes as in the parent
    /// version.
    /// </summary>
    [Id(2)]
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>The shards (data files) that the version adds. The dataset grain sets their <see cref="DatasetShard.SinceVersion"/>.</summary>
    [Id(3)]
    public required IReadOnlyList<DatasetShard> NewShards { get; init; }

    /// <summary>The policy by which the rows were assigned to the train, validation and test splits.</summary>
    [Id(4)]
    public required SplitPolicy Splits { get; init; }

    /// <summary>The statistics of the entire new version, including the rows inherited from the parent version.</summary>
    [Id(5)]
    public required IReadOnlyList<SplitStatistics> Statistics { get; init; }

    /// <summary>A human-readable description of the data's source.</summary>
    [Id(6)]
    public string Source { get; init; } = "";

    /// <summary>The lineage of a version that holds a model's predictions.</summary>
    [Id(7)]
    public DatasetLineage? Lineage { get; init; }

    /// <summary>The parsing decisions made while reading the files, one sentence per entry.</summary>
    [Id(8)]
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The parsing options that this import used, such as the decimal mark. Later appends use the stored parsing options as defaults.</summary>
    [Id(9)]
    public TableOptions? Form { get; init; }

    /// <summary>
    /// The files from which the version was imported. The origin is null if the version was not created from files, or if the files'
    /// content is unknown.
    /// </summary>
    [Id(10)]
    public DatasetOrigin? Origin { get; init; }

    /// <summary>The position up to which the dataset has read its event topic, or null to keep the parent version's position.</summary>
    [Id(11)]
    public DatasetEvents? Events { get; init; }

    /// <summary>
    /// The number of shards (data files) at the end of the parent version that this commit replaces. The new shards contain all rows of the
    /// replaced shards, plus the new rows.
    /// </summary>
    [Id(12)]
    public int Rewrites { get; init; }

    /// <summary>The result of validating the new rows; null if they were not validated.</summary>
    [Id(13)]
    public DatasetVerdict? Verdict { get; init; }

    /// <summary>
    /// The shards (data files) that replace the parent version's shards because some rows have moved to another split. If the value is
    /// null, the parent's shards are kept.
    /// </summary>
    [Id(14)]
    public IReadOnlyList<DatasetShard>? ParentShards { get; init; }

    /// <summary>
    /// Marks a commit in which <see cref="NewShards"/> lists all shards of the version, not only the added shards. When <c>Revision</c> is
    /// set, each shard keeps its <see cref="DatasetShard.SinceVersion"/> unless that value is 0. When <c>Revision</c> is set,
    /// <see cref="AppendTo"/> must be the newest version, or null if all versions are blocked.
    /// </summary>
    [Id(20)]
    public DatasetRevision? Revision { get; init; }

    /// <summary>
    /// The columns of the entire version that look like personal data or were treated as personal data. The list is null if the new rows
    /// were not checked for personal data.
    /// </summary>
    [Id(40)]
    public IReadOnlyList<PersonalColumn>? PersonalData { get; init; }

    /// <summary>Whether the rows come from an import of files. A private dataset accepts only commits that come from a file import.</summary>
    [Id(60)]
    public bool IsImport { get; init; }
}
