namespace OrleansMl.Contracts.Datasets;

/// <summary>The last position that belongs to a split. Rows are ordered by time, and rows with equal times are ordered by the hash of their group.</summary>
/// <param name="Time">A value of the time column; dates are microseconds since 1970-01-01. 0 without a time column.</param>
/// <param name="Group">A group's hash, from 0 to 1. The hash breaks ties between groups whose earliest rows have the same time.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SplitBoundary")]
public sealed record SplitBoundary([property: Id(0)] double Time, [property: Id(1)] double Group);
