using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// The settings for detecting outlier rows in live requests. A row is an outlier if a value's robust z-score exceeds the threshold,
/// or if the row has a category that the reference data lacks. A missing value also makes a row an outlier if the reference data has
/// no missing values for that input.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutlierPolicy")]
public sealed record OutlierPolicy
{
    /// <summary>
    /// The robust z-score above which a value is an outlier. The threshold must be greater than 0. The robust z-score is |value −
    /// median| / (interquartile range / 1.349). For an image or vector, the z-score is computed from the mean of its elements.
    /// </summary>
    /// <value>The default is 8.</value>
    [Id(0)]
    [Range(0, double.PositiveInfinity, Above = true)]
    public double Threshold { get; init; } = 8;

    /// <summary>Whether a category that is not in the reference data makes a row an outlier.</summary>
    /// <value>The default is true.</value>
    [Id(1)]
    public bool UnseenCategories { get; init; } = true;

    /// <summary>The number of most recent outliers to keep as examples for each model version, 0 to 100.</summary>
    /// <value>The default is 20.</value>
    [Id(2)]
    [Range(0, 100)]
    public int Examples { get; init; } = 20;
}
