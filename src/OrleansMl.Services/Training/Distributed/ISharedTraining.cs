using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>
/// The rendezvous for the slots of one distributed training attempt. Held in memory on the leader's silo; if it is lost, the next attempt
/// restarts from the checkpoint.
/// </summary>
[Alias("oml.ISharedTraining")]
internal interface ISharedTraining : IGrainWithStringKey
{
    /// <summary>Leader: waits a few seconds for the requested number of slots. Returns how many have joined, including the leader.</summary>
    [Alias("Gather")]
    Task<int> GatherAsync(int wanted, CancellationToken cancellationToken);

    /// <summary>Leader: assigns data partitions to the slots that have joined.</summary>
    /// <returns>The number of partitions.</returns>
    [Alias("Deal")]
    Task<int> AssignPartitionsAsync();

    /// <summary>Leader: opens a round.</summary>
    [Alias("Open")]
    Task OpenAsync(SharedRound round);

    /// <summary>Leader: waits a few seconds for all followers' updates. Returns null if some are outstanding.</summary>
    /// <param name="isLate">Whether the round's deadline has passed. Stragglers are then no longer awaited until they request another round.</param>
    [Alias("Collect")]
    Task<IReadOnlyList<SharedChange>?> CollectAsync(
        int round,
        bool isLate,
        CancellationToken cancellationToken
    );

    /// <summary>Leader: ends training.</summary>
    [Alias("End")]
    Task EndAsync();

    /// <summary>Follower: gets its data partition. A partition count of 0 means none is left. Returns null before assignment; poll again.</summary>
    [Alias("Join")]
    Task<TrainingPart?> JoinAsync(int place, CancellationToken cancellationToken);

    /// <summary>Follower: gets the latest round after the given one. Round 0 means training has ended. Returns null if there is none yet; poll again.</summary>
    [Alias("Next")]
    Task<SharedRound?> NextAsync(int place, int after, CancellationToken cancellationToken);

    /// <summary>Follower: submits its update for a round.</summary>
    /// <returns>False if the update arrived too late to count.</returns>
    [Alias("Send")]
    Task<bool> SendAsync(SharedChange change);

    /// <summary>Follower: reports that the slot was lost or is leaving.</summary>
    [Alias("Leave")]
    Task LeaveAsync(int place);
}
