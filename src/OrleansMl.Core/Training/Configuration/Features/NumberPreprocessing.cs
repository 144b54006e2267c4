using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Preprocessing for numeric inputs.</summary>
public sealed record NumberPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key(
        "How values are scaled: 'standardize' gives mean 0 and standard deviation 1, 'min_max' maps to [0, 1], and 'none' leaves them unchanged. The scaling is fitted on the training rows."
    )]
    [Words("standardize", "min_max", "none")]
    public override ScalingKind Scaling { get; init; } = ScalingKind.Standardize;

    /// <inheritdoc/>
    [Key(
        "How missing values are handled. They can be replaced with the training mean, replaced with the value of the 'fill' key, or rejected."
    )]
    [Words("mean", "constant", "refuse")]
    public override MissingValueKind Missing { get; init; } = MissingValueKind.Mean;

    /// <summary>The raw value for <see cref="MissingValueKind.Constant"/>.</summary>
    [Key(
        "The number that replaces missing values when 'missing' is set to 'constant'. Give it in the column's original unit."
    )]
    [Range(-1e15, 1e15)]
    public double Fill { get; init; }
}
