using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The loss of a categorical output.</summary>
public sealed record CategoryLoss : LossConfig
{
    /// <inheritdoc/>
    [Key("The loss function.", Name = "type")]
    [Words("cross_entropy")]
    public override LossKind Kind { get; init; } = LossKind.CrossEntropy;

    /// <inheritdoc/>
    [Key(
        "Class weights. The value 'none' gives every class weight 1. The value 'balanced' weights classes by inverse frequency: total rows / (number of classes × rows in the class). In an explicit mapping, an omitted label has weight 1.",
        For = "cross_entropy"
    )]
    [Form(typeof(ClassWeightsRule), "labels", 10_000)]
    public override ClassWeights ClassWeights { get; init; } = new();

    /// <inheritdoc/>
    [Key(
        "Label smoothing: the fraction of the target probability that is distributed over all classes.",
        For = "cross_entropy"
    )]
    [Range(0, 1, Below = true)]
    public override double LabelSmoothing { get; init; }
}
