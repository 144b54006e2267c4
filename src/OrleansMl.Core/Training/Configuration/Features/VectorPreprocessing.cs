using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a vector's elements are scaled.</summary>
public sealed record VectorPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "Scaling fitted on all elements of the training rows together: to mean 0 and standard deviation 1, to [0, 1], or none."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;
}
