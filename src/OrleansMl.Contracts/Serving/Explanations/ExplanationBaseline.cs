namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The value that replaces a masked feature.</summary>
[GenerateSerializer]
[Alias("oml.ExplanationBaseline")]
public enum ExplanationBaseline
{
    /// <summary>The mean or the most frequent category of the training data.</summary>
    Mean = 0,

    /// <summary>0, false or the empty string.</summary>
    Zero = 1,
}
