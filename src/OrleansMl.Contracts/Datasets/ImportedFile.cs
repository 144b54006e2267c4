using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The name, hash and size that a source file had when it was imported.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ImportedFile")]
public sealed record ImportedFile
{
    /// <summary>The file's name, without folders other than partition folders.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The SHA-256 hash of the file's content.</summary>
    [Id(1)]
    public required ArtifactId Content { get; init; }

    /// <summary>The file's size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }
}
