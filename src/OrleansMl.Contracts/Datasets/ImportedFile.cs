using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A file as it was when it was imported.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ImportedFile")]
public sealed record ImportedFile
{
    /// <summary>The file's name, without its folder.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The SHA-256 of its content.</summary>
    [Id(1)]
    public required ArtifactId Content { get; init; }

    /// <summary>Its size in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }
}
