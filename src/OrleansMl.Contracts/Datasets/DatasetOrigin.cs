using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The sources of a dataset version and how it was created.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetOrigin")]
public sealed record DatasetOrigin
{
    /// <summary>The SHA-256 of the reader, the files and the options. Identical imports have the same hash.</summary>
    [Id(0)]
    public required string Hash { get; init; }

    /// <summary>The source files. Their content is not stored.</summary>
    [Id(1)]
    public IReadOnlyList<ArtifactId> Files { get; init; } = [];

    /// <summary>The dataset versions that were joined to create this one; empty if it was read from files.</summary>
    [Id(2)]
    public IReadOnlyList<DatasetVersionId> Datasets { get; init; } = [];

    /// <summary>For rows that were joined with features: the time column of the point-in-time join.</summary>
    [Id(10)]
    public string? Time { get; init; }

    /// <summary>The names and sizes of <see cref="Files"/>; null when they were not recorded.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImportedFile>? Sources { get; init; }

    /// <summary>For rows that a labeling labeled: the lineage names of the labeling, the source and all else that the labels depend on.</summary>
    [Id(37)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? LabelingInputs { get; init; }

    /// <summary>For a version that a screening saved: the version that also has the flagged rows.</summary>
    [Id(36)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetVersionId? ScreenedFrom { get; init; }
}
