namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>The SHAP values of one row. <see cref="Base"/> plus all <see cref="Values"/> is its prediction, on the scale of <see cref="ShapResponse.Scale"/>.</summary>
public sealed record ShapRow
{
    /// <summary>The explained class, or the position in an output without class labels; null if the output is one number.</summary>
    public string? Class { get; init; }

    /// <summary>The mean prediction over the background.</summary>
    public required double Base { get; init; }

    /// <summary>One value for each of <see cref="ShapResponse.Features"/>.</summary>
    public required IReadOnlyList<double> Values { get; init; }
}
