namespace OrleansMl.Contracts.Datasets;

/// <summary>A point of a column's cumulative distribution.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QuantilePoint")]
public sealed record QuantilePoint
{
    /// <summary>A value that occurs in the column.</summary>
    [Id(0)]
    public required double Value { get; init; }

    /// <summary>The number of the column's values that are less than or equal to <see cref="Value"/>.</summary>
    [Id(1)]
    public required long Rank { get; init; }
}
