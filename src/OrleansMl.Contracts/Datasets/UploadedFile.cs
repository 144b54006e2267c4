using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A file that was uploaded through <see cref="IDatasetImportGrain.UploadAsync"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UploadedFile")]
public sealed record UploadedFile
{
    /// <summary>The file's name, 1 to 255 characters long, after the <c>name=value</c> folders directly above it, if any. The file name appears in messages and in the dataset's lineage.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The IDs of the file's chunks, in order.</summary>
    [Id(1)]
    public required IReadOnlyList<ArtifactId> Chunks { get; init; }
}
