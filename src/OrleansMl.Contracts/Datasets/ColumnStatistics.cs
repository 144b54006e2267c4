using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Statistics of one column in one split. For an image column, the statistics are computed over all pixel values, scaled to [0, 1].</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ColumnStatistics")]
public sealed record ColumnStatistics
{
    /// <summary>The column's name.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>The number of rows that have a value in the column.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The number of rows in which the column's value is missing.</summary>
    [Id(2)]
    public long Missing { get; init; }

    /// <summary>
    /// The column's smallest value, which is set only for number, integer, date, image and vector columns. Dates are given in microseconds
    /// since 1970-01-01. <see cref="MinimumText"/> holds the exact minimum of an integer or date column.
    /// </summary>
    [Id(3)]
    public double? Minimum { get; init; }

    /// <summary>The column's largest value.</summary>
    [Id(4)]
    public double? Maximum { get; init; }

    /// <summary>The arithmetic mean of the column's values.</summary>
    [Id(5)]
    public double? Mean { get; init; }

    /// <summary>The population standard deviation of the column's values.</summary>
    [Id(6)]
    public double? StandardDeviation { get; init; }

    /// <summary>
    /// The column's distinct values with their counts, sorted by descending count and then by value. The list of values is complete unless
    /// <see cref="ValuesTruncated"/> is true. Values are counted only for text, integer, date and boolean columns.
    /// </summary>
    [Id(7)]
    public IReadOnlyList<ValueCount> Values { get; init; } = [];

    /// <summary>Whether <see cref="Values"/> is incomplete because the column has too many distinct values to list.</summary>
    [Id(8)]
    public bool ValuesTruncated { get; init; }

    /// <summary>
    /// Points of the column's cumulative distribution, in ascending order. The last point gives the maximum and how many values were examined in total. For a vector column, only some elements of each row are examined. Quantiles are computed only for number, integer,
    /// date, image and vector columns. The list of quantiles is empty if the dataset has too many columns.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<QuantilePoint> Quantiles { get; init; } = [];

    /// <summary>The exact minimum of an integer or date column. It is written as a string, such as <c>9007199254740993</c> or <c>2024-01-15</c>.</summary>
    [Id(10)]
    public string? MinimumText { get; init; }

    /// <summary>The largest value of an integer or date column, as a string.</summary>
    [Id(11)]
    public string? MaximumText { get; init; }

    /// <summary>The smallest length of each dimension of a tensor column; null for other columns.</summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MinimumShape { get; init; }

    /// <summary>The largest length of each dimension of a tensor column; null for other columns.</summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MaximumShape { get; init; }

    /// <summary>The number of elements in all rows of a tensor column; null for other columns.</summary>
    [Id(14)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Elements { get; init; }

    /// <summary>The sorted labels in a text column that holds lists of spans; null for other columns.</summary>
    [Id(15)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? SpanLabels { get; init; }
}
