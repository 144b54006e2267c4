using OrleansMl.Contracts.Labeling;

namespace OrleansMl.Labeling.Votes;

/// <summary>One function's votes on all rows of a dataset version.</summary>
/// <param name="Function">The function.</param>
/// <param name="Votes">A class index for each row in the order of the shards, or -1 where it abstains.</param>
/// <param name="ComputedRows">The rows whose votes were not cached.</param>
/// <param name="FailedRows">The rows on which it abstains because it could not evaluate them.</param>
public sealed record FunctionVotes(
    LabelingFunction Function,
    short[] Votes,
    long ComputedRows,
    long FailedRows
);
