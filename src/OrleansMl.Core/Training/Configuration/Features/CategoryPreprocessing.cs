using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Which values have a place of their own.</summary>
public sealed record CategoryPreprocessing : PreprocessingConfig
{
    /// <summary>Largest vocabulary.</summary>
    [Key(
        "Maximum vocabulary size. The most frequent training values are kept; others count as unknown."
    )]
    [Range(1, 1_000_000)]
    public int MaxValues { get; init; } = 10_000;

    /// <summary>Training rows that a value needs.</summary>
    [Key("A value must occur in at least this many training rows to enter the vocabulary.")]
    [Range(1, 1_000_000_000)]
    public long MinCount { get; init; } = 1;
}
