using OrleansMl.Core.Events;

namespace OrleansMl.Core.Keys;

/// <summary>
/// Stores the checkpoints of learners. The topic is their write-ahead log: a checkpoint holds the changed keys and the group's position,
/// and later events are replayed. Calls with a session that has ended throw <see cref="Contracts.StaleAttemptException"/>. Thread-safe.
/// </summary>
public interface IKeyStore
{
    /// <summary>Starts a session, which ends the previous one.</summary>
    Task<RangeCheckpoint> OpenAsync(RangeSession session, CancellationToken cancellationToken);

    /// <summary>Deletes the partition's keys, and moves the group back to a position or else to the oldest retained event.</summary>
    Task<RangeCheckpoint> RestartAsync(
        RangeSession session,
        long position,
        string state,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the next events, without their keys, and without their IDs unless they are needed.</summary>
    Task<RangePage> FetchAsync(
        RangeSession session,
        long from,
        int max,
        bool withIds,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the states of those keys that are stored.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> LoadAsync(
        RangeSession session,
        IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken
    );

    /// <summary>Stores keys, their shared state, dead letters and the position in one transaction.</summary>
    Task CommitAsync(
        RangeSession session,
        EventCommit commit,
        string state,
        IReadOnlyList<(StoredKey Row, byte[] State)> keys,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the partition's keys with the largest gain.</summary>
    Task<IReadOnlyList<StoredKey>> ListTopAsync(
        PartitionLease lease,
        int max,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the partition's keys whose latest event arrived after a time, earliest first.</summary>
    Task<IReadOnlyList<StoredKey>> ListByArrivalAsync(
        PartitionLease lease,
        long afterTicks,
        int max,
        CancellationToken cancellationToken
    );
}
