namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>
/// The training runs and searches to copy to tracking. The database adds an entry in the transaction that changes a catalog row, so
/// no change is lost in a crash, whichever release made it.
/// </summary>
public interface IMirrorQueue
{
    /// <summary>Returns changes that no silo has claimed, those of the newest runs first.</summary>
    Task<IReadOnlyList<MirrorChange>> ListAsync(int limit, CancellationToken cancellationToken);

    /// <summary>Hides a change from all silos for a time. Returns false if it is claimed already or was completed.</summary>
    Task<bool> ClaimAsync(
        MirrorChange change,
        TimeSpan duration,
        CancellationToken cancellationToken
    );

    /// <summary>Removes a claimed change. If its run has changed again, only releases the claim.</summary>
    Task CompleteAsync(MirrorChange change, CancellationToken cancellationToken);
}
