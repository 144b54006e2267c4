using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The contents and storage locations of an immutable dataset version. New data creates a new version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetManifest")]
public sealed record DatasetManifest
{
    /// <summary>Name and version.</summary>
    [Id(0)]
    public required DatasetVersionId Id { get; init; }

    /// <summary>The previous version, if this version was created by an append; otherwise null.</summary>
    [Id(1)]
    public int? Parent { get; init; }

    /// <summary>The columns.</summary>
    [Id(2)]
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>The files, in order. The shards that are new in this version have its number as their <see cref="DatasetShard.SinceVersion"/>.</summary>
    [Id(3)]
    public required IReadOnlyList<DatasetShard> Shards { get; init; }

    /// <summary>How rows were split.</summary>
    [Id(4)]
    public required SplitPolicy Splits { get; init; }

    /// <summary>The statistics, one entry per split.</summary>
    [Id(5)]
    public required IReadOnlyList<SplitStatistics> Statistics { get; init; }

    /// <summary>The total number of rows.</summary>
    [Id(6)]
    public required long Rows { get; init; }

    /// <summary>Bytes of all shards.</summary>
    [Id(7)]
    public required long Bytes { get; init; }

    /// <summary>A human-readable description of the data's source.</summary>
    [Id(8)]
    public string Source { get; init; } = "";

    /// <summary>When the version was created.</summary>
    [Id(9)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>The lineage of a version that holds a model's predictions.</summary>
    [Id(10)]
    public DatasetLineage? Lineage { get; init; }

    /// <summary>The parsing decisions made while reading the files (separator, decimal mark, column types, missing-value markers), one human-readable sentence per entry.</summary>
    [Id(11)]
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The parsing options that the import used, such as the decimal mark. Later appends use them as defaults.</summary>
    [Id(12)]
    public TableOptions? Form { get; init; }

    /// <summary>The source files; null if the version was created another way or their content is unknown.</summary>
    [Id(13)]
    public DatasetOrigin? Origin { get; init; }

    /// <summary>How far the dataset has read its event topic; null if the dataset does not read a topic.</summary>
    [Id(14)]
    public DatasetEvents? Events { get; init; }

    /// <summary>The anomalies found by validating the new rows before import. <see cref="DatasetSnapshot.Verdicts"/> shows whether the version is currently blocked.</summary>
    [Id(15)]
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>The columns that look like personal data or were treated as such; null if there are none.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PersonalColumn>? PersonalData { get; init; }

    /// <summary>The privacy policy, if the dataset is private. The manifest of a private dataset lists no shards or statistics, and its <see cref="Rows"/> is the public row count from the policy.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyPolicy? Policy { get; init; }
}
