using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>Stores consumer groups with their positions, members and dead letters. Thread-safe.</summary>
public interface IConsumerGroups
{
    /// <summary>Creates a group or replaces its settings. An existing group keeps its position.</summary>
    /// <exception cref="Contracts.InvalidInputException">The name or definition is invalid.</exception>
    /// <exception cref="Contracts.NotFoundException">The topic or the output topic does not exist.</exception>
    /// <exception cref="Contracts.ConflictException">A group of another kind has this name, or the group's output would loop back to it.</exception>
    Task<ConsumerGroupSnapshot> PutAsync(
        GroupId group,
        GroupDocument definition,
        CancellationToken cancellationToken
    );

    /// <summary>Creates a single-partition group for an external source, if it does not exist.</summary>
    Task EnsureSourceAsync(GroupId source, CancellationToken cancellationToken);

    /// <exception cref="Contracts.NotFoundException">No such group.</exception>
    Task<ConsumerGroupSnapshot> GetAsync(GroupId group, CancellationToken cancellationToken);

    /// <summary>Lists the groups of one topic or all topics, ordered by topic and name.</summary>
    Task<IReadOnlyList<ConsumerGroupSnapshot>> ListAsync(
        string? topic,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes a group with its dead letters; nothing happens when there is none.</summary>
    Task DeleteAsync(GroupId group, CancellationToken cancellationToken);

    /// <summary>Pauses or resumes a group.</summary>
    /// <exception cref="Contracts.NotFoundException">No such group.</exception>
    Task<ConsumerGroupSnapshot> SetPausedAsync(
        GroupId group,
        bool paused,
        string reason,
        CancellationToken cancellationToken
    );

    /// <summary>Repositions a group and fences its current consumers. Removes dead letters at or after the position, since those events are redelivered.</summary>
    /// <exception cref="Contracts.InvalidInputException">The text is not a valid position in the topic.</exception>
    /// <exception cref="Contracts.NotFoundException">No such group.</exception>
    Task<ConsumerGroupSnapshot> SeekAsync(
        GroupId group,
        string position,
        bool recompute,
        CancellationToken cancellationToken
    );

    /// <summary>Renews a member's leases and acquires or releases partitions to balance the group. A paused group has no leases.</summary>
    /// <returns>The member's current leases.</returns>
    /// <exception cref="Contracts.NotFoundException">No such group.</exception>
    Task<IReadOnlyList<PartitionLease>> AcquireAsync(
        GroupId group,
        string member,
        TimeSpan expiry,
        CancellationToken cancellationToken
    );

    /// <summary>Renews a member's leases in all of the given groups that it has joined. The number of statements does not depend on the groups.</summary>
    /// <returns>The live members of each group.</returns>
    Task<ILookup<GroupId, string>> RenewAsync(
        IEnumerable<GroupId> groups,
        string member,
        TimeSpan expiry,
        CancellationToken cancellationToken
    );

    /// <summary>Lists a member's leases whose partitions have unconsumed events or dead letters to retry, in one statement.</summary>
    Task<IReadOnlyList<PartitionLease>> ListPendingAsync(
        string member,
        CancellationToken cancellationToken
    );

    /// <summary>Releases all of a member's leases.</summary>
    Task LeaveAsync(GroupId group, string member, CancellationToken cancellationToken);

    /// <summary>Reads a partition's pending events for its owner, without changing state.</summary>
    /// <exception cref="Contracts.StaleAttemptException">Another member owns the partition.</exception>
    Task<PartitionBatch> FetchAsync(
        PartitionLease lease,
        int max,
        CancellationToken cancellationToken
    );

    /// <summary>Commits a batch's effects and the new position in one transaction. Idempotent.</summary>
    /// <exception cref="Contracts.StaleAttemptException">Another member owns the partition, or the group was repositioned. Nothing was changed.</exception>
    /// <exception cref="Contracts.OverloadedException">The output topic's consumers are too far behind. Retry the same commit later.</exception>
    Task CommitAsync(PartitionLease lease, EventCommit commit, CancellationToken cancellationToken);

    /// <summary>Records a failed attempt at the group's position, counting it only if the event may be at fault.</summary>
    /// <returns>The number of failed attempts.</returns>
    /// <exception cref="Contracts.StaleAttemptException">Another member owns the partition, or the group is at a different position.</exception>
    Task<int> FailAsync(
        PartitionLease lease,
        long position,
        string error,
        bool isCounted,
        CancellationToken cancellationToken
    );

    /// <summary>Lists a group's dead letters, oldest first.</summary>
    Task<IReadOnlyList<DeadEvent>> ListDeadAsync(
        GroupId group,
        int offset,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Marks dead letters for retry. An empty list means all.</summary>
    /// <returns>The number of dead letters marked.</returns>
    Task<long> RetryDeadAsync(
        GroupId group,
        IReadOnlyList<EventPosition> letters,
        CancellationToken cancellationToken
    );

    /// <summary>Removes dead letters. An empty list means all.</summary>
    /// <returns>The number of dead letters removed.</returns>
    Task<long> DiscardDeadAsync(
        GroupId group,
        IReadOnlyList<EventPosition> letters,
        CancellationToken cancellationToken
    );
}
