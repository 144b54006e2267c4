namespace OrleansMl.Core.Explanations;

/// <summary>Interventional SHAP values of some rows. A row's base value plus its values equals its prediction.</summary>
/// <param name="Method"><c>tree</c> or <c>linear</c>, which are exact, or <c>sampled</c>.</param>
/// <param name="Scale">One of <see cref="OrleansMl.Core.Explanations.Scores.ShapScales"/>.</param>
/// <param name="Elements">For each row, the explained element of the output: a class index, or 0 for a single number.</param>
/// <param name="Bases">For each row, the mean prediction of that element over the background.</param>
/// <param name="Values">For each row, one value per feature.</param>
public sealed record ShapValues(
    string Method,
    string Scale,
    IReadOnlyList<int> Elements,
    IReadOnlyList<double> Bases,
    IReadOnlyList<double[]> Values
)
{
    /// <summary>The <see cref="Method"/> that estimates the values from random feature orders.</summary>
    public const string Sampled = "sampled";

    /// <summary>Returns each feature's mean absolute value.</summary>
    public double[] MeanAbsolute() =>
        [.. Values[0].Select((_, feature) => Values.Average(row => Math.Abs(row[feature])))];
}
