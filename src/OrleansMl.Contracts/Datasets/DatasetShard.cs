using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.Shards;

namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// One Parquet file that holds rows of a dataset. The file's last column, <c>__split</c> (INT32), gives each row's split: 0 for train, 1
/// for validation and 2 for test. Data that was imported from text files has two more columns before <c>__split</c>.
/// <c>__line</c> (INT64) is the row's line number, and <c>__file</c> (STRING) is its source file.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetShard")]
public sealed record DatasetShard
{
    /// <summary>The file.</summary>
    [Id(0)]
    public required Artifacts.ArtifactId Artifact { get; init; }

    /// <summary>The number of rows.</summary>
    [Id(1)]
    public required long Rows { get; init; }

    /// <summary>The size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }

    /// <summary>The dataset version that added the shard's rows; the newest one if the shard has several <see cref="Runs"/>.</summary>
    [Id(3)]
    public required int SinceVersion { get; init; }

    /// <summary>
    /// The version of the source dataset in which this shard's rows first appeared. It is set only if this dataset is the result of a feature join.
    /// </summary>
    [Id(10)]
    public int? SourceVersion { get; init; }

    /// <summary>
    /// The dataset version in which the shard's rows were originally imported. If null, use <see cref="SinceVersion"/>.
    /// The two properties differ if the rows were blocked and later restored in a newer version.
    /// </summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ImportedIn { get; init; }

    /// <summary>
    /// The units, such as <c>kg</c>, that a file appended by release 0.8.0 or earlier used for its columns. A column is listed only if its unit differs from
    /// <see cref="DatasetColumn.Unit"/>. An empty string means that the file had plain numbers in that column, with no unit. The dictionary is null if no
    /// column's unit differs.
    /// </summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Units { get; init; }

    /// <summary>The origins of the rows, in row order; null if all were added together and have no source. Read them with <see cref="GetRuns"/>.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RowRun>? Runs { get; init; }

    /// <summary>The range of the dataset's time column in this shard; null if it was not recorded.</summary>
    [Id(41)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeRange? Times { get; init; }

    /// <summary>Returns the origins of the rows, in row order.</summary>
    public IReadOnlyList<RowRun> GetRuns() =>
        Runs
        ??
        [
            new RowRun
            {
                Rows = Rows,
                SinceVersion = SinceVersion,
                SourceVersion = SourceVersion,
                ImportedIn = ImportedIn,
            },
        ];

    /// <summary>Returns the dataset version in which the shard's rows were originally imported.</summary>
    public int GetImportVersion() => ImportedIn ?? SinceVersion;

    /// <summary>
    /// Compares two shards by all properties except <see cref="Units"/>. Comparing units is unnecessary, because shards from the same
    /// import have the same units.
    /// </summary>
    public bool Equals(DatasetShard? other) =>
        other is not null
        && Artifact.Equals(other.Artifact)
        && Rows == other.Rows
        && Bytes == other.Bytes
        && SinceVersion == other.SinceVersion
        && SourceVersion == other.SourceVersion
        && ImportedIn == other.ImportedIn
        && Times == other.Times
        && (Runs ?? []).SequenceEqual(other.Runs ?? []);

    /// <summary>Returns a hash code that is consistent with <see cref="Equals(DatasetShard)"/>.</summary>
    public override int GetHashCode() => HashCode.Combine(Artifact, SinceVersion);
}
