using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Vocabulary settings for a categorical input.</summary>
public sealed record CategoryPreprocessing : PreprocessingConfig
{
    /// <summary>The maximum vocabulary size.</summary>
    [Key(
        "Maximum vocabulary size. The most frequent training values are kept; others count as unknown.",
        Unset = "up to 200,000 for trees and for linear models that 'newton' fits; otherwise 10,000"
    )]
    [Range(1, 1_000_000)]
    public int MaxValues { get; init; } = 10_000;

    /// <summary>The minimum number of training rows for a value to enter the vocabulary.</summary>
    [Key("A value must occur in at least this many training rows to enter the vocabulary.")]
    [Range(1, 1_000_000_000)]
    public long MinCount { get; init; } = 1;
}
