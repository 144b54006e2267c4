using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Adversarial;

/// <summary>Adversarial training: each batch is replaced by the result of a PGD attack on it.</summary>
public sealed record AdversarialConfig
{
    /// <summary>The largest change of a value, in the unit of <see cref="PerturbationRange"/>.</summary>
    [Key(
        "The most that the attack may change any input value (L∞ norm). For images, pixel values range from 0 to 1. For numbers and vectors, the change is measured in standard deviations of the column."
    )]
    [Range(0, 10, Above = true)]
    public required double Epsilon { get; init; }

    /// <summary>The gradient steps of the attack on each batch.</summary>
    [Key(
        "The number of attack steps per batch. Each attack step costs a little less than a training step."
    )]
    [Range(1, 100)]
    public int Steps { get; init; } = 3;
}
