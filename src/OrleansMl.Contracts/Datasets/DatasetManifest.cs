using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Effects;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The contents and storage locations of an immutable dataset version. New data creates a new version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetManifest")]
public sealed record DatasetManifest
{
    /// <summary>The dataset's name and version number.</summary>
    [Id(0)]
    public required DatasetVersionId Id { get; init; }

    /// <summary>The previous version, if this version was created by an append; otherwise null.</summary>
    [Id(1)]
    public int? Parent { get; init; }

    /// <summary>The columns.</summary>
    [Id(2)]
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>
    /// The version's shards (data files), in order. To see which version added a row, call <see cref="DatasetShard.GetRuns"/>.
    /// </summary>
    [Id(3)]
    public required IReadOnlyList<DatasetShard> Shards { get; init; }

    /// <summary>The policy by which the rows were assigned to the train, validation and test splits.</summary>
    [Id(4)]
    public required SplitPolicy Splits { get; init; }

    /// <summary>The statistics, one entry per split.</summary>
    [Id(5)]
    public required IReadOnlyList<SplitStatistics> Statistics { get; init; }

    /// <summary>The total number of rows.</summary>
    [Id(6)]
    public required long Rows { get; init; }

    /// <summary>The total size of the version's data files, in bytes.</summary>
    [Id(7)]
    public required long Bytes { get; init; }

    /// <summary>A human-readable description of the data's source.</summary>
    [Id(8)]
    public string Source { get; init; } = "";

    /// <summary>When the version was created.</summary>
    [Id(9)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>If the dataset holds predictions, this property records which model and input data produced them.</summary>
    [Id(10)]
    public DatasetLineage? Lineage { get; init; }

    /// <summary>
    /// The parsing decisions made while reading the files, such as the separator, decimal mark, column types and missing-value markers.
    /// Each parsing decision is one human-readable sentence.
    /// </summary>
    [Id(11)]
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The parsing options that the import used, such as the decimal mark. These options become the defaults when you append more data.</summary>
    [Id(12)]
    public TableOptions? Form { get; init; }

    /// <summary>
    /// The files from which the version was imported. The origin is null if the data did not come from files, or if the file hashes are unknown.
    /// </summary>
    [Id(13)]
    public DatasetOrigin? Origin { get; init; }

    /// <summary>How far the dataset has read its event topic; null if the dataset does not read a topic.</summary>
    [Id(14)]
    public DatasetEvents? Events { get; init; }

    /// <summary>The anomalies that validation found in this version's new rows at import time. <see cref="DatasetSnapshot.Verdicts"/> shows whether the version is currently blocked.</summary>
    [Id(15)]
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>The columns that look like personal data or were treated as personal data. The list is null if there are no such columns.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PersonalColumn>? PersonalData { get; init; }

    /// <summary>
    /// The privacy policy, if the dataset is private. The manifest of a private dataset lists no data files or statistics. For a private
    /// dataset, <see cref="Rows"/> is the row count that the privacy policy declares public.
    /// </summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyPolicy? Policy { get; init; }

    /// <summary>
    /// For a private dataset, the split method if differential privacy does not cover it, such as <c>split by time</c>; otherwise null.
    /// The <see cref="Splits"/> of a private dataset omit the columns and boundaries that would show the method.
    /// </summary>
    [Id(61)]
    public string? UncoveredSplit { get; init; }

    /// <summary>The files that the <see cref="ColumnKind.ImageFile"/> columns refer to; null if there is no such column.</summary>
    [Id(70)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImagePack>? ImagePacks { get; init; }

    /// <summary>When an erasure last rewrote the version; null if none has. Erasure is the only operation that changes a version.</summary>
    [Id(80)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ErasedAt { get; init; }

    /// <summary>The ID of the last erasure that removed rows from the version; null if none has.</summary>
    [Id(81)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ErasedBy { get; init; }

    /// <summary>How far the dataset had read its database or bucket at this version; null if the dataset is not synced.</summary>
    [Id(100)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetSync? Sync { get; init; }

    /// <summary>In the response to an import, how the version affects the dataset's dependents; null if none is affected.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }
}
