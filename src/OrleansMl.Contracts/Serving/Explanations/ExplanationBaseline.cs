namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The replacement value for masked features. An explanation measures a feature's contribution by masking it.</summary>
[GenerateSerializer]
[Alias("oml.ExplanationBaseline")]
public enum ExplanationBaseline
{
    /// <summary>A masked feature is replaced by its mean or its most frequent category in the training data.</summary>
    Mean = 0,

    /// <summary>A masked feature is replaced by 0, false or the empty string, depending on its type.</summary>
    Zero = 1,
}
