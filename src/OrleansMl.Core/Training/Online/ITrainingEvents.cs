namespace OrleansMl.Core.Training.Online;

/// <summary>The events that a model learns from, and the way of its versions into the registry. Implemented by a worker, over its silo.</summary>
public interface ITrainingEvents
{
    /// <summary>The events from a position on; waits some seconds for the first, and may give none.</summary>
    /// <param name="position">What the last answer named; at first where the configuration begins.</param>
    /// <param name="most">The most events.</param>
    /// <param name="stop">Ends the wait.</param>
    TrainingEventBatch Next(string position, int most, CancellationToken stop);

    /// <summary>Registers a version; returns once that is done, so that no later checkpoint can outlive a version that was lost. Its files are the silo's from now on.</summary>
    /// <param name="outcome">The version.</param>
    /// <param name="stop">Ends the wait.</param>
    void Publish(TrainingOutcome outcome, CancellationToken stop);
}
