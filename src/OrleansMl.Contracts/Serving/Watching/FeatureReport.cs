namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The statistics of an input or output in live requests, compared with the reference data.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureReport")]
public sealed record FeatureReport
{
    /// <summary>The name in the signature.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Whether this is an output.</summary>
    [Id(1)]
    public bool Output { get; init; }

    /// <summary>The number of values.</summary>
    [Id(2)]
    public required long Count { get; init; }

    /// <summary>The number of rows with a missing value.</summary>
    [Id(3)]
    public long Missing { get; init; }

    /// <summary>The mean of the values. The mean, standard deviation, minimum and maximum apply only to numeric values.</summary>
    [Id(4)]
    public double? Mean { get; init; }

    /// <summary>Population standard deviation.</summary>
    [Id(5)]
    public double? StandardDeviation { get; init; }

    /// <summary>Smallest value.</summary>
    [Id(6)]
    public double? Minimum { get; init; }

    /// <summary>Largest value.</summary>
    [Id(7)]
    public double? Maximum { get; init; }

    /// <summary>The metrics by name; empty without reference data or values.</summary>
    [Id(8)]
    public IReadOnlyDictionary<WatchMeasure, double> Measures { get; init; } =
        new Dictionary<WatchMeasure, double>();

    /// <summary>The histogram; included in the total but not in individual windows.</summary>
    [Id(9)]
    public IReadOnlyList<HistogramBin> Histogram { get; init; } = [];
}
