using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a text's words become numbers.</summary>
public sealed record TextPreprocessing : PreprocessingConfig
{
    /// <summary>Numbers of a text.</summary>
    [Key(
        "Number of buckets that words are hashed into. More buckets mean fewer collisions and more memory per row.",
        Name = "hash_buckets",
        Alias = "places"
    )]
    [Range(8, 16_384)]
    public int Places { get; init; } = 256;

    /// <summary>Words in a row that count as one, too.</summary>
    [Key(
        "Maximum length of the word n-grams hashed in addition to single words: 2 distinguishes 'not good' from 'good'."
    )]
    [Range(1, 3)]
    public int Ngrams { get; init; } = 1;
}
