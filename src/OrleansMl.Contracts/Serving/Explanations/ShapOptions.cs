namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The options of a request for SHAP values: the output and class to explain, and the sampling settings.</summary>
public sealed record ShapOptions
{
    /// <summary>
    /// The name of the model output to explain. Null selects the class probabilities. For a model without probabilities, null selects the
    /// first numeric output.
    /// </summary>
    public string? Output { get; init; }

    /// <summary>
    /// The class to explain. For a binary classifier, null selects the second class. For other classifiers, null selects each row's most
    /// probable class.
    /// </summary>
    public string? Class { get; init; }

    /// <summary>
    /// The number of feature permutations sampled per row, 1 to 10,000. Sampling is used only when the model's SHAP values cannot be
    /// computed exactly. The default is 4.
    /// </summary>
    public int Samples { get; init; } = 4;

    /// <summary>The random seed for sampling feature permutations. The default is 42.</summary>
    public long Seed { get; init; } = 42;
}
