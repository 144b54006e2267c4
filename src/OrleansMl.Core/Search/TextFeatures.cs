namespace OrleansMl.Core.Search;

/// <summary>What the trials of a space make of the free-text columns.</summary>
internal enum TextFeatures
{
    /// <summary>The embeddings of the search's text encoder; n-grams if it has none.</summary>
    Default,

    /// <summary>Only n-grams, although the search has a text encoder.</summary>
    Ngrams,

    /// <summary>The embeddings and the n-grams.</summary>
    Both,
}
