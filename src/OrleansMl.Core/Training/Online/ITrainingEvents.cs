namespace OrleansMl.Core.Training.Online;

/// <summary>Supplies events for online learning and registers the resulting versions. Implemented by the worker through its silo.</summary>
public interface ITrainingEvents
{
    /// <summary>Reads events from a position. Waits a few seconds for the first and may return none.</summary>
    /// <param name="position">The position returned by the previous call; initially the configured start.</param>
    /// <param name="max">The maximum number of events.</param>
    TrainingEventBatch Next(string position, int max, CancellationToken stop);

    /// <summary>Registers a version and blocks until done, so that no later checkpoint can outlive a lost version. The silo takes ownership of its files.</summary>
    void Publish(TrainingOutcome outcome, CancellationToken stop);

    /// <summary>Reports why a version that is due cannot be exported. Unless the implementation shows that in the run's status, the run fails.</summary>
    void Withhold(string reason) => throw new Contracts.InvalidInputException(reason);
}
