using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Connections;

namespace OrleansMl.Core.Scoring;

/// <summary>Receives a scoring attempt's results.</summary>
public interface IScoringReport
{
    /// <summary>Reports a stored chunk, which is recorded once this returns.</summary>
    /// <exception cref="OperationCanceledException">The job was cancelled, or a newer attempt holds it.</exception>
    Task ChunkAsync(JobChunk chunk, CancellationToken cancellationToken);

    /// <summary>Commits the scored rows. Repeating a commit returns the same version.</summary>
    Task<DatasetVersionId> CommitAsync(
        string dataset,
        DatasetCommit commit,
        CancellationToken cancellationToken
    );

    /// <summary>Writes all scored rows to the job's destination. Only the manifest's schema, shards and images describe them.</summary>
    Task DeliverAsync(
        DatasetManifest scores,
        RejectedRows? rejected,
        CancellationToken cancellationToken
    );
}
