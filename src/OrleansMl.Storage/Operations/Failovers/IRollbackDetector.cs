using OrleansMl.Contracts.Operations;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>Detects that the database has lost commits which this silo saw. It is fed by the probes of the silo's fence.</summary>
public interface IRollbackDetector
{
    /// <summary>The latest rollback that the database has recorded, as of the last probe.</summary>
    DatabaseRollback? Latest { get; }

    /// <summary>Records a detected rollback in the database, or else writes the next heartbeat. Not thread-safe.</summary>
    /// <returns>The recorded rollback from which this silo has yet to recover, or null. A certain one fences the silo.</returns>
    Task<DatabaseRollback?> UpdateAsync(CancellationToken cancellationToken);

    /// <summary>Takes note that another silo died, which can no longer check that the database has its last commits.</summary>
    void NoteDeadSilo();

    /// <summary>Takes note that this silo has dropped all state from before a rollback.</summary>
    void NoteRecovery(DatabaseRollback rollback);
}
