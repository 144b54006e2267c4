namespace OrleansMl.Core.Training.Distributed;

/// <summary>How slots that train one model hear of each other. Implemented by a worker, over its silo.</summary>
public interface ITrainingRounds
{
    /// <summary>Leader: tells the others where a round begins.</summary>
    void Open(RoundStart round);

    /// <summary>Leader: the files with the others' changes, once all that are there have sent theirs or the round's time is over.</summary>
    IReadOnlyList<string> Collect(int round, CancellationToken stop);

    /// <summary>Others: the newest round after one; null: the training is over.</summary>
    RoundStart? Next(int after, CancellationToken stop);

    /// <summary>Others: what the round's steps changed.</summary>
    void Send(int round, string path);
}
