namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>
/// The SHAP values of one row. The sum of <see cref="Base"/> and all <see cref="Values"/> equals the row's prediction, on the scale
/// given by <see cref="ShapResponse.Scale"/>.
/// </summary>
public sealed record ShapRow
{
    /// <summary>
    /// The label of the explained class. For an output vector without class labels, this is an index into the vector. Null
    /// if the output is a single number.
    /// </summary>
    public string? Class { get; init; }

    /// <summary>The model's mean prediction over the background rows.</summary>
    public required double Base { get; init; }

    /// <summary>The row's SHAP values, one for each feature in <see cref="ShapResponse.Features"/>.</summary>
    public required IReadOnlyList<double> Values { get; init; }
}
