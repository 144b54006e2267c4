namespace OrleansMl.Core.Browsing;

/// <summary>One page of the rows that match a filter.</summary>
/// <param name="Positions">The positions of the page's rows in the version, from 0.</param>
/// <param name="Total">The number of matches among the searched rows.</param>
/// <param name="StoppedAt">The first row that was not searched, because the time ran out; null if the search reached the end.</param>
public sealed record RowMatches(IReadOnlyList<long> Positions, long Total, long? StoppedAt);
