using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How pixels are scaled.</summary>
public sealed record ImagePreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "Scale to [0, 1], or standardize to mean 0 and standard deviation 1 over the training pixels."
    )]
    [Words("unit", "standardize")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Unit;
}
