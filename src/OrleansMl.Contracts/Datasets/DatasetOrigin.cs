using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>What a version was made of, and how.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetOrigin")]
public sealed record DatasetOrigin
{
    /// <summary>SHA-256 over the reader, the files and the options: the same again has the same.</summary>
    [Id(0)]
    public required string Hash { get; init; }

    /// <summary>The files. They are not kept.</summary>
    [Id(1)]
    public IReadOnlyList<ArtifactId> Files { get; init; } = [];

    /// <summary>Dataset versions that it was joined of; empty: it was read from files.</summary>
    [Id(2)]
    public IReadOnlyList<DatasetVersionId> Datasets { get; init; } = [];

    /// <summary>For rows that were joined with features: the time column of the point-in-time join.</summary>
    [Id(10)]
    public string? Time { get; init; }

    /// <summary>The names and sizes of <see cref="Files"/>; null when they were not recorded.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImportedFile>? Sources { get; init; }
}
