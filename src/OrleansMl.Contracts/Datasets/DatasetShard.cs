using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>One Parquet file of rows. Its last column <c>__split</c> (INT32) gives each row's split: 0 train, 1 validation, 2 test. A shard that was imported from text files also records each row's line number in <c>__line</c> (INT64) and its file in <c>__file</c> (STRING). Those two columns come before <c>__split</c>.</summary>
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

    /// <summary>In a dataset that was joined with features: the version in which this shard's rows were added to the source dataset.</summary>
    [Id(10)]
    public int? SourceVersion { get; init; }

    /// <summary>The version in which these rows were originally imported; null if it equals <see cref="SinceVersion"/>. The two versions differ for rows that were blocked and later restored.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ImportedIn { get; init; }

    /// <summary>For appended rows: the units that differ from <see cref="DatasetColumn.Unit"/>, by column name. An empty string means plain numbers. Null if no unit differs.</summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Units { get; init; }

    /// <summary>Returns the version whose import read these rows.</summary>
    public int GetImportVersion() => ImportedIn ?? SinceVersion;

    /// <summary>Compares all properties except <see cref="Units"/>, which the import version determines.</summary>
    public bool Equals(DatasetShard? other) =>
        other is not null
        && Artifact.Equals(other.Artifact)
        && Rows == other.Rows
        && Bytes == other.Bytes
        && SinceVersion == other.SinceVersion
        && SourceVersion == other.SourceVersion
        && ImportedIn == other.ImportedIn;

    /// <summary>Returns a hash code that is consistent with <see cref="Equals(DatasetShard)"/>.</summary>
    public override int GetHashCode() => HashCode.Combine(Artifact, SinceVersion);
}
