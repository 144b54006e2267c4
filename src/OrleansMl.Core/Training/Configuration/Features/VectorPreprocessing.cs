using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a vector's elements are scaled.</summary>
public sealed record VectorPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "How elements are scaled: 'standardize' gives mean 0 and standard deviation 1, 'min_max' maps to [0, 1], and 'none' leaves them unchanged. All elements share one scaling, which is fitted on the training rows."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;
}
