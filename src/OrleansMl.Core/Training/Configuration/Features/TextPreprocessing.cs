using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a text's words become numbers.</summary>
public sealed record TextPreprocessing : PreprocessingConfig
{
    /// <summary>Numbers of a text.</summary>
    [Key(
        "Number of buckets that words are hashed into. A larger number reduces hash collisions but uses more memory per row.",
        Name = "hash_buckets",
        Alias = "places"
    )]
    [Range(8, 16_384)]
    public int Places { get; init; } = 256;

    /// <summary>Words in a row that count as one, too.</summary>
    [Key(
        "Maximum number of words per n-gram. N-grams are hashed in addition to single words. For example, a value of 2 lets the model distinguish 'not good' from 'good'."
    )]
    [Range(1, 3)]
    public int Ngrams { get; init; } = 1;
}
