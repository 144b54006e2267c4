using OrleansMl.Contracts.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>Detects that the database has lost commits which this silo saw. It is fed by the probes of the silo's fence.</summary>
public interface IRollbackDetector
{
    /// <summary>The latest rollback that the database has recorded, as of the last probe.</summary>
    DatabaseRollback? Latest { get; }

    /// <summary>Records a detected rollback in the database, or else writes the next heartbeat. Not thread-safe.</summary>
    /// <returns>The reason why this silo must restart, once the rollback is recorded; otherwise null.</returns>
    Task<string?> UpdateAsync(CancellationToken cancellationToken);
}
