namespace OrleansMl.Engines.Torch.Training.Steps;

/// <summary>
/// Replaces the sampling of rows and the backward pass, as DP-SGD does. The loop then reports nothing that it would measure on
/// training batches: no training loss, no training scores and no diagnostics.
/// </summary>
internal interface IPrivateGradients : IDisposable
{
    /// <summary>Samples a batch and sets the gradient of every trained parameter. New tensors are disposed when the step ends.</summary>
    /// <param name="step">The number of steps before this one.</param>
    /// <param name="dropoutSeed">The seed for dropout, or null if the network has none.</param>
    void SetGradients(long step, long? dropoutSeed);
}
