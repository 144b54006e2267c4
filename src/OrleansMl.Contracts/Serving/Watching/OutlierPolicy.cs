using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// The settings for detecting outlier rows in live requests. A row is an outlier if any of its values is unusual. A number is unusual
/// if its robust z-score exceeds the threshold. A category is unusual if it does not occur in the reference data. A missing value is
/// unusual if that input always has a value in the reference data.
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

    /// <summary>Whether to flag a row as an outlier if it has a category that never occurs in the reference data.</summary>
    /// <value>The default is true.</value>
    [Id(1)]
    public bool UnseenCategories { get; init; } = true;

    /// <summary>How many outliers to keep as examples for each model version, 0 to 100. The most recent ones are kept.</summary>
    /// <value>The default is 20.</value>
    [Id(2)]
    [Range(0, 100)]
    public int Examples { get; init; } = 20;
}
