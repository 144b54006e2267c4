using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How raw numbers are changed.</summary>
public sealed record NumberPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "Scaling fitted on the training rows: to mean 0 and standard deviation 1, to [0, 1], or none."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;

    /// <inheritdoc/>
    [Key(
        "How missing values are handled: impute the training mean, impute the value of fill, or reject the data."
    )]
    [Words("mean", "constant", "refuse")]
    public override MissingValueKind Missing { get; init; } = MissingValueKind.Mean;

    /// <summary>The raw value for <see cref="MissingValueKind.Constant"/>.</summary>
    [Key("The unscaled value to impute when 'missing' is set to constant.")]
    [Range(-1e15, 1e15)]
    public double Fill { get; init; }
}
