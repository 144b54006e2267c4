namespace OrleansMl.Labeling.Votes;

/// <summary>One function's votes on the rows of one shard.</summary>
/// <param name="Votes">A class index or -1 for each row.</param>
/// <param name="FailedRows">The rows that the function could not evaluate.</param>
internal sealed record ShardVotes(short[] Votes, int FailedRows);
