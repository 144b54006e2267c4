using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Online;

namespace OrleansMl.Core.Training;

/// <summary>Trains on one device. Implemented by Engines.Torch, hosted by a worker process.</summary>
public interface ITrainingEngine
{
    /// <summary>
    /// Trains to the end, synchronously on the calling thread. With the same job on a CPU, a run resumed from any of its
    /// checkpoints ends in the same bits as an undisturbed one.
    /// </summary>
    /// <param name="job">What to train.</param>
    /// <param name="observer">Who is told, and may stop it.</param>
    /// <param name="rounds">The way to the other slots, where the job is a part of a training.</param>
    /// <param name="events">Events, where the job learns from them.</param>
    /// <exception cref="Contracts.InvalidInputException">The configuration and data don't fit: another try would fail alike.</exception>
    /// <exception cref="DeviceFailureException">The job's device is missing or failed.</exception>
    /// <exception cref="DeviceOutOfMemoryException">The model does not fit in the device's memory.</exception>
    /// <exception cref="OperationCanceledException">The observer's token asked to stop.</exception>
    TrainingOutcome Train(
        AttemptInput job,
        ITrainingObserver observer,
        ITrainingRounds? rounds = null,
        ITrainingEvents? events = null
    );
}
