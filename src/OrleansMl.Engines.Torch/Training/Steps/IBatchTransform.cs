using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training.Steps;

/// <summary>Changes a training batch before its gradients are computed, as adversarial training does.</summary>
internal interface IBatchTransform
{
    /// <summary>Returns the batch to train on, with the same rows and targets. Parameters must have no gradients afterwards.</summary>
    /// <param name="batch">A batch on the device. Its tensors are reused by later steps; new tensors are disposed when the step ends.</param>
    /// <param name="step">The number of steps before this one. Randomness may depend only on it and on the seed.</param>
    Batch Apply(Batch batch, long step);
}
