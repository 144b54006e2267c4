using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets.Images;

/// <summary>A group of a dataset's image files that is stored as one artifact. Rows refer to a file by its SHA-256 hash.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ImagePack")]
public sealed record ImagePack
{
    /// <summary>The original bytes of the files, one after another.</summary>
    [Id(0)]
    public required ArtifactId Content { get; init; }

    /// <summary>The hash, length and name of each file.</summary>
    [Id(1)]
    public required ArtifactId Index { get; init; }

    /// <summary>The total size of the files in bytes.</summary>
    [Id(2)]
    public required long Bytes { get; init; }
}
