using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Stops training when a validation metric stops improving, and keeps the best weights.</summary>
public sealed record EarlyStoppingConfig
{
    /// <summary>A validation metric.</summary>
    [Key("The validation metric to monitor.")]
    [Text(
        "a validation metric such as loss, accuracy or rmse (with several outputs, add the output's name, as in label_accuracy)",
        100,
        "^[A-Za-z0-9_-]+$"
    )]
    public string Metric { get; init; } = "loss";

    /// <summary>Epochs without improvement.</summary>
    [Key("Number of epochs without improvement before training stops.")]
    [Range(1, 10_000)]
    public int Patience { get; init; } = 5;

    /// <summary>The minimum change that counts as an improvement.</summary>
    [Key("Minimum change that counts as an improvement.")]
    [Range(0, 1e9)]
    public double MinDelta { get; init; }
}
