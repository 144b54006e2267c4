using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Size limits for a training configuration and its network, enforced before any allocation.</summary>
public sealed record TrainingConfigLimits : DocumentLimits
{
    /// <summary>The limits in force where none are given.</summary>
    public static TrainingConfigLimits Default { get; } = new();

    /// <summary>
    /// The maximum number of trained parameters, chosen so that a network can always be exported as one ONNX file under 2 GiB at 4 bytes each. Training with
    /// Adam needs about 16 bytes each. Default 450,000,000.
    /// </summary>
    public long MaxParameters { get; init; } = 450_000_000;

    /// <summary>The maximum number of activations per layer and example; memory use scales with the batch size. Default 64 Mi.</summary>
    public long MaxLayerOutputs { get; init; } = 64 * 1024 * 1024;
}
