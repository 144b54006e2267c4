using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The sources of a dataset version and how it was created.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetOrigin")]
public sealed record DatasetOrigin
{
    /// <summary>A SHA-256 hash that covers the source files, the import options and the importer's version. Identical imports have the same hash.</summary>
    [Id(0)]
    public required string Hash { get; init; }

    /// <summary>The content hashes of the source files. The source files themselves are not stored.</summary>
    [Id(1)]
    public IReadOnlyList<ArtifactId> Files { get; init; } = [];

    /// <summary>The dataset versions that were joined to create this version. The list is empty if this version was imported from files.</summary>
    [Id(2)]
    public IReadOnlyList<DatasetVersionId> Datasets { get; init; } = [];

    /// <summary>The time column that the point-in-time join used, if the rows were joined with features.</summary>
    [Id(10)]
    public string? Time { get; init; }

    /// <summary>The names and sizes of the source <see cref="Files"/>, or null if the import did not record them.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImportedFile>? Sources { get; init; }

    /// <summary>
    /// Everything that the dataset's labels were derived from, including the labeling definition and the source dataset. Each entry is an
    /// ID in the lineage graph. The IDs are set only if labeling functions produced the labels.
    /// </summary>
    [Id(37)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? LabelingInputs { get; init; }

    /// <summary>
    /// If this dataset is a cleaned copy saved by <c>oml dataset screen</c>, this property identifies the original. The original version still
    /// contains the rows that screening flagged as mislabeled or poisoned.
    /// </summary>
    [Id(36)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetVersionId? ScreenedFrom { get; init; }

    /// <summary>The query or prefix that the version's new rows came from; null if they did not come through a connection.</summary>
    [Id(100)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetSource? Source { get; init; }

    /// <summary>The version of the Delta Lake table that was read; null for other sources.</summary>
    [Id(101)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? TableVersion { get; init; }
}
