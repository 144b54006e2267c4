using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Stores;

/// <summary>
/// Stores the checkpoints of learners. The topic is their write-ahead log: a checkpoint holds the changed keys and the group's position,
/// and later events are replayed. Calls with a session that has ended throw <see cref="Contracts.StaleAttemptException"/>. Thread-safe.
/// </summary>
public interface IKeyStore
{
    /// <summary>Starts a session, which ends the previous one.</summary>
    Task<RangeCheckpoint> OpenAsync(RangeSession session, CancellationToken cancellationToken);

    /// <summary>Replaces the partition's keys, and moves the group back, in one transaction.</summary>
    Task<RangeCheckpoint> RestartAsync(
        RangeSession session,
        RangeRestart restart,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the states of all partitions, including those that were set aside.</summary>
    Task<IReadOnlyList<StoredRange>> ListRangesAsync(
        GroupId learner,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the positions of a partition's dead letters.</summary>
    Task<IReadOnlyList<long>> ListDeadAsync(
        PartitionLease lease,
        CancellationToken cancellationToken
    );

    /// <summary>Reads a partition's events without a session.</summary>
    Task<IReadOnlyList<LoggedEvent>> PeekEventsAsync(
        string topic,
        int partition,
        long from,
        int max,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the named keys and up to <paramref name="others"/> more, without a session.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> PeekKeysAsync(
        GroupId learner,
        int partition,
        IReadOnlyCollection<string> keys,
        int others,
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
    /// <remarks>The keys are enumerated while they are written, once for each attempt.</remarks>
    Task CommitAsync(
        RangeSession session,
        EventCommit commit,
        string state,
        IEnumerable<(StoredKey Row, byte[] State)> keys,
        KeyResets? resets,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the partition's keys with the largest gain or loss.</summary>
    Task<IReadOnlyList<StoredKey>> ListTopAsync(
        PartitionLease lease,
        bool isWorst,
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
