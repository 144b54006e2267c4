using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>One Parquet file of rows. Its last column <c>__split</c> (INT32) gives each row's split: 0 train, 1 validation, 2 test. For rows from text files, it is preceded by the line number in <c>__line</c> (INT64) and the file in <c>__file</c> (STRING).</summary>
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

    /// <summary>The dataset version that added the shard.</summary>
    [Id(3)]
    public required int SinceVersion { get; init; }

    /// <summary>For rows that were joined with features: the version of the source dataset that added them.</summary>
    [Id(10)]
    public int? SourceVersion { get; init; }

    /// <summary>The version whose import read these rows, where that is not <see cref="SinceVersion"/>: rows that were unblocked later have both.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ImportedIn { get; init; }

    /// <summary>Returns the version whose import read these rows.</summary>
    public int GetImportVersion() => ImportedIn ?? SinceVersion;
}
