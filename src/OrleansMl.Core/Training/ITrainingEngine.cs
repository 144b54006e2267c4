using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Online;

namespace OrleansMl.Core.Training;

/// <summary>Trains on one device. Implemented by Engines.Torch, hosted by a worker process.</summary>
public interface ITrainingEngine
{
    /// <summary>Trains to completion on the calling thread. On a CPU, resuming the same job from any checkpoint gives a result bit-identical to an uninterrupted run.</summary>
    /// <param name="observer">Receives progress and may stop training.</param>
    /// <param name="rounds">The link to the other slots in distributed training.</param>
    /// <param name="events">The event source for online learning.</param>
    /// <exception cref="Contracts.InvalidInputException">The configuration does not fit the data. Not retryable.</exception>
    /// <exception cref="DeviceFailureException">The job's device is missing or failed.</exception>
    /// <exception cref="DeviceOutOfMemoryException">The model does not fit in the device's memory.</exception>
    /// <exception cref="OperationCanceledException">The observer's token was cancelled.</exception>
    TrainingOutcome Train(
        AttemptInput job,
        ITrainingObserver observer,
        ITrainingRounds? rounds = null,
        ITrainingEvents? events = null
    );
}
