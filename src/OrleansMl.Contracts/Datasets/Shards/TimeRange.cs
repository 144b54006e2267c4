namespace OrleansMl.Contracts.Datasets.Shards;

/// <summary>The earliest and the latest value of a time column, in the units of <see cref="SplitBoundary.Time"/>.</summary>
/// <param name="Column">The time column.</param>
/// <param name="First">No row is earlier.</param>
/// <param name="Last">No row is later.</param>
[GenerateSerializer, Immutable]
[Alias("oml.TimeRange")]
public sealed record TimeRange(
    [property: Id(0)] string Column,
    [property: Id(1)] double First,
    [property: Id(2)] double Last
);
