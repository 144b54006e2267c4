using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How pixels are scaled.</summary>
public sealed record ImagePreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "How pixel values are scaled. 'unit' scales them to [0, 1]. 'standardize' scales them so that the training pixels have mean 0 and standard deviation 1."
    )]
    [Words("unit", "standardize")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Unit;
}
