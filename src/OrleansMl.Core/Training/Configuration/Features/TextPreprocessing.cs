using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a text is vectorized without a pretrained encoder. The planner decides the keys that are null.</summary>
public sealed record TextPreprocessing : PreprocessingConfig
{
    /// <summary>The default number of buckets with binary weighting.</summary>
    public const int BinaryBuckets = 256;

    /// <summary>The value of each bucket.</summary>
    [Key(
        "How terms are weighted. 'tfidf' gives rare terms more weight, and normalizes for the length of the text. 'binary' only records whether a term occurs.",
        Unset = "binary for trees, kernel models, and online or private training; otherwise tfidf"
    )]
    public TextWeighting? Weighting { get; init; }

    /// <summary>The most features if terms are not hashed.</summary>
    [Key(
        "Maximum number of terms in a vocabulary, which replaces the hash buckets. It holds the most frequent terms that occur in at least two training rows, and other terms are ignored.",
        Unset = "up to 65,536 for a linear model that 'newton' fits; otherwise terms are hashed"
    )]
    [Range(8, 262_144)]
    public int? VocabularySize { get; init; }

    /// <summary>The number of features if terms are hashed.</summary>
    [Key(
        "Number of buckets that terms are hashed into. A larger number reduces hash collisions but uses more memory per row.",
        Name = "hash_buckets",
        Unset = "none with a vocabulary; 256 with binary weighting; with tfidf 4,096"
    )]
    [Range(8, 16_384)]
    public int? Places { get; init; }

    /// <summary>The most words per n-gram.</summary>
    [Key(
        "Maximum number of words per n-gram. N-grams are hashed in addition to single words. For example, a value of 2 lets the model distinguish 'not good' from 'good'.",
        Unset = "2 with a vocabulary, or with tfidf and at least 4,096 buckets; otherwise 1"
    )]
    [Range(1, 3)]
    public int? Ngrams { get; init; }

    /// <summary>Whether parts of words are terms too.</summary>
    [Key(
        "Whether to add the 3- and 4-character parts of the words in the first 256 characters. With a vocabulary, the parts have 1 to 4 characters, include punctuation, and come from the first 2,048. They let the model recognize inflected and misspelled words.",
        Unset = "true with a vocabulary, or with tfidf and at least 1,024 buckets; otherwise false"
    )]
    public bool? CharacterNgrams { get; init; }
}
