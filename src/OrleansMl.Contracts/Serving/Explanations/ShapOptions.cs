namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>What a request for SHAP values explains, and how.</summary>
public sealed record ShapOptions
{
    /// <summary>The output to explain; null: the probabilities, or else the first numeric output.</summary>
    public string? Output { get; init; }

    /// <summary>The class to explain; null: the second of two classes, or else each row's most probable class.</summary>
    public string? Class { get; init; }

    /// <summary>
    /// For a model without an exact method: the number of sampled feature permutations per row, 1 to 10,000. The default is 4.
    /// </summary>
    public int Samples { get; init; } = 4;

    /// <summary>The random seed for sampling feature permutations. The default is 42.</summary>
    public long Seed { get; init; } = 42;
}
