namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// The point at which a split ends in the dataset's sorted rows, including that point. To place split boundaries, rows are sorted by time
/// and then by the hash of their group.
/// </summary>
/// <param name="Time">The value of the time column at the boundary, or 0 if the dataset has no time column. Dates are given in microseconds since 1970-01-01.</param>
/// <param name="Group">A group's hash, from 0 to 1. The hash breaks ties between groups whose earliest rows have the same time.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SplitBoundary")]
public sealed record SplitBoundary([property: Id(0)] double Time, [property: Id(1)] double Group);
