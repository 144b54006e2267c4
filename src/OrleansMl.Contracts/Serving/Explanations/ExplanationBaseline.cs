namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The value that replaces a feature when an explanation masks the feature to measure its contribution.</summary>
[GenerateSerializer]
[Alias("oml.ExplanationBaseline")]
public enum ExplanationBaseline
{
    /// <summary>A masked feature is replaced by its mean or its most frequent category in the training data.</summary>
    Mean = 0,

    /// <summary>A masked feature is replaced by 0, false or the empty string, depending on its type.</summary>
    Zero = 1,
}
