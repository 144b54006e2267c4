using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The sources of a dataset version and how it was created.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetOrigin")]
public sealed record DatasetOrigin
{
    /// <summary>A SHA-256 hash of the import's files, its options and the version of the import code. Identical imports have the same hash.</summary>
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

    /// <summary>For a dataset that labeling functions labeled: the lineage IDs of everything that the labels depend on, including the labeling definition and the source dataset.</summary>
    [Id(37)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? LabelingInputs { get; init; }

    /// <summary>For a cleaned copy that <c>oml dataset screen</c> saved: the original version, which still contains the suspect rows.</summary>
    [Id(36)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetVersionId? ScreenedFrom { get; init; }
}
