using OrleansMl.Core.Training.Distributed;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>
/// Where the slots of one attempt meet that train a model together; on the leader's silo, in memory: what is lost with it, the run's next
/// attempt begins anew from its checkpoint.
/// </summary>
[Alias("oml.ISharedTraining")]
internal interface ISharedTraining : IGrainWithStringKey
{
    /// <summary>Leader: how many are there, itself included; waits some seconds for so many.</summary>
    [Alias("Gather")]
    Task<int> GatherAsync(int wanted, CancellationToken cancellationToken);

    /// <summary>Leader: deals the parts out among those who are there.</summary>
    /// <returns>Parts.</returns>
    [Alias("Deal")]
    Task<int> DealAsync();

    /// <summary>Leader: a round begins.</summary>
    [Alias("Open")]
    Task OpenAsync(SharedRound round);

    /// <summary>Leader: the others' changes, once all have sent theirs; null: some are still at work. Waits some seconds.</summary>
    /// <param name="round">The round.</param>
    /// <param name="isLate">Whether its time is over: whoever has sent nothing is waited for no more, until he asks for a round again.</param>
    [Alias("Collect")]
    Task<IReadOnlyList<SharedChange>?> CollectAsync(
        int round,
        bool isLate,
        CancellationToken cancellationToken
    );

    /// <summary>Leader: the training is over.</summary>
    [Alias("End")]
    Task EndAsync();

    /// <summary>Others: the part that is to be learnt; of 0 parts: none is left. Null: nothing is dealt yet, ask again.</summary>
    [Alias("Join")]
    Task<TrainingPart?> JoinAsync(int place, CancellationToken cancellationToken);

    /// <summary>Others: the newest round after one; number 0: the training is over. Null: none yet, ask again.</summary>
    [Alias("Next")]
    Task<SharedRound?> NextAsync(int place, int after, CancellationToken cancellationToken);

    /// <summary>Others: what was changed in a round.</summary>
    /// <returns>Whether it counts; false: it came too late.</returns>
    [Alias("Send")]
    Task<bool> SendAsync(SharedChange change);

    /// <summary>Others: the slot is lost, or leaves.</summary>
    [Alias("Leave")]
    Task LeaveAsync(int place);
}
