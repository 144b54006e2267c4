using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The loss of a binary output.</summary>
public sealed record BinaryLoss : LossConfig
{
    /// <inheritdoc/>
    [Key("The loss function.", Name = "type")]
    [Words("binary_cross_entropy")]
    public override LossKind Kind { get; init; } = LossKind.BinaryCrossEntropy;

    /// <inheritdoc/>
    [Key(
        "Weights of the classes 'false' and 'true'. If set to 'none', both weights are 1. If set to 'balanced', classes are weighted by inverse frequency: total rows / (2 × rows in the class). In an explicit mapping, an omitted class has weight 1.",
        For = "binary_cross_entropy"
    )]
    [Form(typeof(ClassWeightsRule), "'true' and 'false'", 2)]
    public override ClassWeights ClassWeights { get; init; } = new();
}
