namespace OrleansMl.Core.Training.Distributed;

/// <summary>Communication between the slots of a distributed training run. Implemented by the worker through its silo.</summary>
public interface ITrainingRounds
{
    /// <summary>Leader: announces the start of a round.</summary>
    void Open(RoundStart round);

    /// <summary>Leader: returns the followers' update files once all live followers have sent theirs or the round times out.</summary>
    IReadOnlyList<string> Collect(int round, CancellationToken stop);

    /// <summary>Follower: returns the latest round after the given one, or null when training has ended.</summary>
    RoundStart? Next(int after, CancellationToken stop);

    /// <summary>Follower: sends its update for a round.</summary>
    void Send(int round, string path);
}
