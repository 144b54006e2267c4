using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Artifacts as files on this machine, for engines that read paths: worker processes and ONNX Runtime.</summary>
public interface ILocalArtifacts
{
    /// <summary>Whether the files are copies from a store that outlives any silo.</summary>
    bool IsShared => false;

    /// <summary>Leases a verified, read-only local file for an artifact, fetching it if necessary. The file remains until the lease is disposed.</summary>
    /// <exception cref="ArtifactNotFoundException">No store has it.</exception>
    Task<IArtifactLease> AcquireAsync(ArtifactId id, CancellationToken cancellationToken);

    /// <summary>Like <see cref="AcquireAsync"/>, but checks the hash even of a file that was intact earlier.</summary>
    Task<IArtifactLease> AcquireVerifiedAsync(ArtifactId id, CancellationToken cancellationToken) =>
        AcquireAsync(id, cancellationToken);
}
