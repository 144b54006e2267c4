namespace OrleansMl.Contracts.Datasets;

/// <summary>The row count and column statistics of one split.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.SplitStatistics")]
public sealed record SplitStatistics
{
    /// <summary>The split's name: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(0)]
    public required string Split { get; init; }

    /// <summary>The number of rows in the split.</summary>
    [Id(1)]
    public required long Rows { get; init; }

    /// <summary>The statistics of each column, in schema order.</summary>
    [Id(2)]
    public required IReadOnlyList<ColumnStatistics> Columns { get; init; }
}
