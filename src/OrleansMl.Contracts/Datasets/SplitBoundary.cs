namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// The cutoff between two splits, such as training and validation. Rows are sorted by time, and then by a hash of their group ID (such as a
/// customer ID). Rows up to and including the cutoff belong to the earlier split.
/// </summary>
/// <param name="Time">
/// The cutoff time between two splits, such as training and validation. The value is 0 if the dataset has no time column. Dates are given
/// in microseconds since 1970-01-01.
/// </param>
/// <param name="Group">
/// The cutoff for groups of rows, such as all rows of one customer. Each group is hashed to a number from 0 to 1. The hash breaks ties between groups whose earliest rows have the same timestamp.
/// </param>
[GenerateSerializer, Immutable]
[Alias("oml.SplitBoundary")]
public sealed record SplitBoundary([property: Id(0)] double Time, [property: Id(1)] double Group);
