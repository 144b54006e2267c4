using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>Defines an outlier: a row with a value beyond the threshold, a category not in the reference data, or a missing value where the reference data has none.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutlierPolicy")]
public sealed record OutlierPolicy
{
    /// <summary>The threshold for the robust z-score, above 0: |value − median| / (interquartile range / 1.349). For an image or vector, the value is the mean of its elements.</summary>
    /// <value>The default is 8.</value>
    [Id(0)]
    [Range(0, double.PositiveInfinity, Above = true)]
    public double Threshold { get; init; } = 8;

    /// <summary>Whether a category that is not in the reference data makes a row an outlier.</summary>
    /// <value>The default is true.</value>
    [Id(1)]
    public bool UnseenCategories { get; init; } = true;

    /// <summary>The number of latest outliers retained as examples per version, 0 to 100.</summary>
    /// <value>The default is 20.</value>
    [Id(2)]
    [Range(0, 100)]
    public int Examples { get; init; } = 20;
}
