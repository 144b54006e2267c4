using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a number that is predicted is scaled for the network.</summary>
public sealed record TargetPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "Target scaling during training: by the training mean and standard deviation, by the range, or none. Predictions are in the target's original unit."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;
}
