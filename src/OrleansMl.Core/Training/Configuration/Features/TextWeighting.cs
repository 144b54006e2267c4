namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The value that a text gives to each of its hash buckets.</summary>
public enum TextWeighting
{
    /// <summary>Term frequency times inverse document frequency, normalized per text.</summary>
    Tfidf,

    /// <summary>1 if the text has a term in the bucket, otherwise 0.</summary>
    Binary,
}
