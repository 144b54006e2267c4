namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The interventional SHAP values of the requested rows, computed against a set of background rows.</summary>
public sealed record ShapResponse
{
    /// <summary>The explained version.</summary>
    public required Models.ModelVersionId Model { get; init; }

    /// <summary>The explained output.</summary>
    public required string Output { get; init; }

    /// <summary>
    /// The method that computed the SHAP values: <c>tree</c> (exact), <c>linear</c> (exact) or <c>sampled</c> (an estimate).
    /// </summary>
    public required string Method { get; init; }

    /// <summary>
    /// The scale of the SHAP values: <c>output</c>, <c>probability</c>, <c>log-odds</c>, <c>logit</c> (before the softmax) or
    /// <c>log</c>.
    /// </summary>
    public required string Scale { get; init; }

    /// <summary>
    /// The feature names, which are usually the input columns. If the model's only input is a vector or an image, the features are its
    /// elements or patches.
    /// </summary>
    public required IReadOnlyList<string> Features { get; init; }

    /// <summary>One explanation per row of the request.</summary>
    public required IReadOnlyList<ShapRow> Rows { get; init; }
}
