namespace OrleansMl.Contracts.Federated;

/// <summary>When an accepted update is written to the database.</summary>
public enum UpdateDurability
{
    /// <summary>
    /// The update is written to the database before the device gets a response. Updates that arrive close together share one database
    /// transaction.
    /// </summary>
    Group = 0,

    /// <summary>Each update is written in its own transaction, before the device gets a response.</summary>
    Each = 1,

    /// <summary>
    /// Updates are kept in memory until the round ends. If a silo fails, it loses the updates that it accepted in the
    /// current round.
    /// </summary>
    Memory = 2,
}
