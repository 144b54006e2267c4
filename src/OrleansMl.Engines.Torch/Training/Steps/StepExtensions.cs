namespace OrleansMl.Engines.Torch.Training.Steps;

/// <summary>The extensions of the training loop that a configuration turns on.</summary>
internal sealed class StepExtensions : IDisposable
{
    /// <summary>Creates the extensions that the context's plan configures.</summary>
    public StepExtensions(StepContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (context.Plan.Trainer.Adversarial is { } adversarial)
            Transform = new AdversarialBatches(context, adversarial);
    }

    /// <summary>Changes each batch; null leaves batches as they are.</summary>
    public IBatchTransform? Transform { get; }

    public void Dispose() => (Transform as IDisposable)?.Dispose();
}
