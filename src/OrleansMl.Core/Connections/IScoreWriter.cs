using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Connections;

/// <summary>Writes scoring results to one family of servers, atomically and idempotently.</summary>
public interface IScoreWriter
{
    bool Supports(ConnectionType type);

    /// <summary>Rejects an unsuitable destination before any row is scored. Changes nothing.</summary>
    Task CheckAsync(
        ResolvedConnection connection,
        ScoringDestination destination,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>
    /// Writes all rows. Calls <paramref name="requireCurrent"/> before they become visible; it throws if the job was cancelled or has a
    /// newer attempt (invariant 3).
    /// </summary>
    Task WriteAsync(
        ResolvedConnection connection,
        ScoringDestination destination,
        DatasetManifest scores,
        RejectedRows? rejected,
        Func<Task> requireCurrent,
        CancellationToken cancellationToken
    );
}
