namespace OrleansMl.Contracts.Datasets;

/// <summary>The inclusive end of a split in a dataset whose rows are ordered by time, then by group.</summary>
/// <param name="Time">A value of the time column; dates are microseconds since 1970-01-01. 0 without a time column.</param>
/// <param name="Group">The hash of a group, from 0 to 1, which orders groups that begin at the same time.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SplitBoundary")]
public sealed record SplitBoundary([property: Id(0)] double Time, [property: Id(1)] double Group);
