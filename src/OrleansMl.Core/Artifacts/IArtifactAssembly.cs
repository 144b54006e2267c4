using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Describes how a file that is not stored whole is assembled from other artifacts.</summary>
public interface IArtifactAssembly
{
    /// <summary>The SHA-256 of the whole file.</summary>
    ArtifactId Id { get; }

    /// <summary>The size of the whole file.</summary>
    long Bytes { get; }

    /// <summary>Returns the distinct artifacts that hold the file's bytes, with their sizes.</summary>
    IReadOnlyDictionary<ArtifactId, long> GetStoredFiles();

    /// <summary>Writes the whole file, which has at most <see cref="Bytes"/> bytes even if the description is wrong.</summary>
    /// <exception cref="ArtifactCorruptException">The result does not match <see cref="Id"/>.</exception>
    Task AssembleAsync(
        Func<ArtifactId, Task<Stream>> open,
        Stream target,
        CancellationToken cancellationToken
    );
}
