namespace OrleansMl.Contracts.Datasets;

/// <summary>Statistics of one column in one split. For an image column, the statistics are computed over all pixel values, scaled to [0, 1].</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ColumnStatistics")]
public sealed record ColumnStatistics
{
    /// <summary>The column's name.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>Rows with a value.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>Rows with a missing value.</summary>
    [Id(2)]
    public long Missing { get; init; }

    /// <summary>Smallest value; numbers, integers, dates (microseconds since 1970-01-01), images and vectors only. See also <see cref="MinimumText"/>.</summary>
    [Id(3)]
    public double? Minimum { get; init; }

    /// <summary>Largest value.</summary>
    [Id(4)]
    public double? Maximum { get; init; }

    /// <summary>Arithmetic mean.</summary>
    [Id(5)]
    public double? Mean { get; init; }

    /// <summary>Population standard deviation.</summary>
    [Id(6)]
    public double? StandardDeviation { get; init; }

    /// <summary>Distinct values with counts, most frequent first, ties by value; complete unless <see cref="ValuesTruncated"/>. Text, integer, date and boolean columns only.</summary>
    [Id(7)]
    public IReadOnlyList<ValueCount> Values { get; init; } = [];

    /// <summary>Whether the column had more distinct values than the importer keeps.</summary>
    [Id(8)]
    public bool ValuesTruncated { get; init; }

    /// <summary>
    /// Points of the cumulative distribution in ascending order. The last point holds the largest value, and its count is the number of
    /// values examined. For a vector column, only some elements of each row are examined. Numbers, integers, dates, images and vectors only; empty if the dataset has
    /// too many columns.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<QuantilePoint> Quantiles { get; init; } = [];

    /// <summary>For integers and dates: the smallest value as a string, at full precision: <c>9007199254740993</c>, <c>2024-01-15</c>.</summary>
    [Id(10)]
    public string? MinimumText { get; init; }

    /// <summary>For integers and dates: the largest value as a string.</summary>
    [Id(11)]
    public string? MaximumText { get; init; }
}
