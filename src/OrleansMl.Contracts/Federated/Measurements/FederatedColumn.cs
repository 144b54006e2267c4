using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// The statistics of one column of the devices' examples. With privacy noise, counts can be fractional or negative. Without it, a count is 0
/// unless <see cref="FederatedStatistics.MinDevices"/> contributed to it.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedColumn")]
public sealed record FederatedColumn
{
    /// <summary>The column as the job declared it, with its range or its values.</summary>
    [Id(0)]
    public required StatisticsColumn Column { get; init; }

    /// <summary>
    /// The number of examples with each value of a category. For a number, those in equally wide bins: the declared ones with privacy noise,
    /// and otherwise a single one. Use its <see cref="Histogram"/> instead.
    /// </summary>
    [Id(1)]
    public required IReadOnlyList<double> Counts { get; init; }

    /// <summary>The number of examples without a value.</summary>
    [Id(2)]
    public double Missing { get; init; }

    /// <summary>The number of values that are not a number, or not one of the category's values.</summary>
    [Id(3)]
    public double Other { get; init; }

    /// <summary>The number of values outside a number's range, which count as its nearest end.</summary>
    [Id(4)]
    public double OutOfRange { get; init; }

    /// <summary>A number's mean; null for a category, or if too few devices have values.</summary>
    [Id(5)]
    public double? Mean { get; init; }

    /// <summary>A number's standard deviation; null if <see cref="Mean"/> is.</summary>
    [Id(6)]
    public double? StandardDeviation { get; init; }

    /// <summary>A number's quantiles <c>p05</c>, <c>p25</c>, <c>p50</c>, <c>p75</c> and <c>p95</c>, interpolated within their bins.</summary>
    [Id(7)]
    public IReadOnlyDictionary<string, double> Quantiles { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The 95% intervals of <c>mean</c> and of each quantile. They cover the privacy noise and the width of a bin.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, ConfidenceInterval> Intervals { get; init; } =
        new Dictionary<string, ConfidenceInterval>();

    /// <summary>A number's bins in ascending order, which cover its range and differ in width. Empty for a category, or if too few devices have values.</summary>
    [Id(9)]
    public IReadOnlyList<FederatedBin> Histogram { get; init; } = [];
}
