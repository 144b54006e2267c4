using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Imputation for binary inputs.</summary>
public sealed record BinaryPreprocessing : PreprocessingConfig
{
    /// <inheritdoc/>
    [Key("How missing values are imputed.")]
    [Words("most_frequent", "assume_false", "assume_true", "refuse")]
    public override MissingValueKind Missing { get; init; } = MissingValueKind.MostFrequent;
}
