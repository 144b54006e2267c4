using System.ComponentModel;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A request to create a dataset version from shards that are already in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetCommit")]
[EditorBrowsable(EditorBrowsableState.Never)]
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

    /// <summary>If the dataset holds predictions, this property records which model and input data produced them.</summary>
    [Id(7)]
    public DatasetLineage? Lineage { get; init; }

    /// <summary>The parsing decisions made while reading the files, one sentence per entry.</summary>
    [Id(8)]
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The parsing options that this import used, such as the decimal mark. These options become the defaults when you append more data.</summary>
    [Id(9)]
    public TableOptions? Form { get; init; }

    /// <summary>
    /// The files from which the version was imported. The origin is null if the data did not come from files, or if the file hashes are unknown.
    /// </summary>
    [Id(10)]
    public DatasetOrigin? Origin { get; init; }

    /// <summary>How far the dataset has read its event topic. Pass null to leave the read position unchanged.</summary>
    [Id(11)]
    public DatasetEvents? Events { get; init; }

    /// <summary>
    /// How many existing shards (data files) this commit replaces. For example, a value of 2 replaces the last two shards of the parent version. The new shards then hold the rows of those two shards and the appended rows.
    /// </summary>
    [Id(12)]
    public int Rewrites { get; init; }

    /// <summary>The result of validating the new rows; null if they were not validated.</summary>
    [Id(13)]
    public DatasetVerdict? Verdict { get; init; }

    /// <summary>
    /// Replacements for the parent version's shards (data files). Replacements are needed when existing rows move to another split, or small shards are merged. If the value is
    /// null, the parent's shards are kept.
    /// </summary>
    [Id(14)]
    public IReadOnlyList<DatasetShard>? ParentShards { get; init; }

    /// <summary>
    /// Marks a commit that removes or restores existing rows, for example after a version is blocked. In such a commit,
    /// <see cref="NewShards"/> lists every shard (data file) of the new version. The commit does not overwrite a shard's <see cref="DatasetShard.SinceVersion"/> if that value is already set. Set <see cref="AppendTo"/> to the newest version, or to null if all versions are
    /// blocked.
    /// </summary>
    [Id(20)]
    public DatasetRevision? Revision { get; init; }

    /// <summary>
    /// The columns that look like personal data or were treated as such. The list applies to the whole version, not only to its new rows. The
    /// list is null if the new rows were not checked for personal data.
    /// </summary>
    [Id(40)]
    public IReadOnlyList<PersonalColumn>? PersonalData { get; init; }

    /// <summary>Whether the rows come from an import of files. A private dataset accepts only commits that come from a file import.</summary>
    [Id(60)]
    public bool IsImport { get; init; }

    /// <summary>
    /// The image files of the entire new version, including those of the parent version. Required if the schema has an
    /// <see cref="ColumnKind.ImageFile"/> column, and ignored otherwise.
    /// </summary>
    [Id(70)]
    public IReadOnlyList<ImagePack>? ImagePacks { get; init; }

    /// <summary>The <see cref="DatasetManifest.ErasedAt"/> that the version <see cref="AppendTo"/> had when it was read.</summary>
    [Id(80)]
    public DateTimeOffset? ParentErasedAt { get; init; }

    /// <summary>The sync position after these rows. If null, an append or a revision keeps the dataset's position.</summary>
    [Id(100)]
    public DatasetSync? Sync { get; init; }

    /// <summary>The version, blocked or not, whose position the rows follow. The commit fails unless it is still the last one.</summary>
    [Id(101)]
    public int? SyncedAfter { get; init; }

    /// <summary>
    /// Whether a sync removed rows from <see cref="ParentShards"/>, or gave them other sources or further columns. The commit may then add no
    /// shards.
    /// </summary>
    [Id(102)]
    public bool RevisesParent { get; init; }
}
