namespace OrleansMl.Core.Operations;

/// <summary>
/// A singleton that assumes that versions never change, or that revisions and offsets only grow. A rollback of the database breaks both,
/// because lost numbers are issued again. The silo finds every implementation that is registered by its type.
/// </summary>
public interface IDatabaseCache
{
    /// <summary>Forgets everything that came from the database. Requests may be running.</summary>
    void DropCached();
}
