using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The statistics of an input or output in live requests, compared with the reference data.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureReport")]
public sealed record FeatureReport
{
    /// <summary>The name of the input or output in the model's signature.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Whether the report describes a model output instead of an input.</summary>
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

    /// <summary>The population standard deviation of the values.</summary>
    [Id(5)]
    public double? StandardDeviation { get; init; }

    /// <summary>Smallest value.</summary>
    [Id(6)]
    public double? Minimum { get; init; }

    /// <summary>Largest value.</summary>
    [Id(7)]
    public double? Maximum { get; init; }

    /// <summary>The drift metrics by name. The dictionary is empty if there is no reference data or no live data to compare.</summary>
    [Id(8)]
    public IReadOnlyDictionary<WatchMeasure, double> Measures { get; init; } =
        new Dictionary<WatchMeasure, double>();

    /// <summary>
    /// The histogram of the live values. It is provided only for the whole reporting period, not for individual time windows.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<HistogramBin> Histogram { get; init; } = [];

    /// <summary>Whether the values are dates. The statistics are then microseconds, counted from 1970.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDate { get; init; }
}
