namespace OrleansMl.Devices;

/// <summary>The settings of the gradient descent in <see cref="Device.PersonalizeAsync"/>.</summary>
public sealed record PersonalizationOptions
{
    /// <summary>The passes over the examples, at least 1. The default is 20.</summary>
    public int Epochs { get; init; } = 20;

    /// <summary>The step size, above 0. The default is 0.1.</summary>
    public double LearningRate { get; init; } = 0.1;

    /// <summary>The examples per step, or 0 for all. The default is 16.</summary>
    public int Batch { get; init; } = 16;
}
