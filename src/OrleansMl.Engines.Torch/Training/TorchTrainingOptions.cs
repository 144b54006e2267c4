using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Limits of training in one process.</summary>
public sealed record TorchTrainingOptions
{
    /// <summary>
    /// Maximum fraction of the process's memory that the dataset's rows may use, taking container limits into account.
    /// A larger dataset is streamed from disk. The remaining memory is for the network, its gradients and its activations. Default 0.6; above 0, at most 1.
    /// </summary>
    public double DatasetMemoryShare { get; init; } = 0.6;

    /// <summary>Opens a slot's device. Tests substitute a device that needs no GPU.</summary>
    internal Func<string, torch.Device> OpenDevice { get; init; } = TrainingAccelerator.Open;

    /// <summary>Called with the size of each forward pass. Tests inject device faults here.</summary>
    internal Action<long>? AfterForward { get; init; }

    /// <summary>Opens a job's GPU for inference; returns null on a CPU slot, without loading LibTorch.</summary>
    internal MicroBatcher? OpenGpu(WorkerJob job) =>
        job.HasGpu() ? new MicroBatcher(OpenDevice(job.Device), AfterForward) : null;

    /// <summary>Checks the values.</summary>
    /// <exception cref="InvalidOperationException">A value is outside its range; the message names it.</exception>
    public void Validate()
    {
        if (DatasetMemoryShare is not (> 0 and <= 1))
            throw new InvalidOperationException(
                $"{nameof(TorchTrainingOptions)}.{nameof(DatasetMemoryShare)} must be above 0 and at most 1, got {DatasetMemoryShare}."
            );
    }
}
