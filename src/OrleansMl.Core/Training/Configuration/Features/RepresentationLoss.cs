using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The loss of a representation.</summary>
public sealed record RepresentationLoss : LossConfig
{
    /// <inheritdoc/>
    [Key("The loss function.", Name = "type")]
    [Words("contrastive")]
    public override LossKind Kind { get; init; } = LossKind.Contrastive;

    /// <inheritdoc/>
    [Key(
        "Temperature of the contrastive loss; lower values push similar rows apart more strongly.",
        For = "contrastive"
    )]
    [Range(0, 100, Above = true)]
    public override double Temperature { get; init; } = 0.2;
}
