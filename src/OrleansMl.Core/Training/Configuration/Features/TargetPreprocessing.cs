using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Scaling for a numeric target.</summary>
public sealed record TargetPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "How the target is scaled during training. 'standardize' uses the mean and standard deviation of the training rows, 'min_max' uses their range, and 'none' disables scaling. Predictions are in the target's original unit."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;
}
