namespace OrleansMl.Core.Erasure.Links;

/// <summary>The predictions for erased rows in a scored dataset version.</summary>
/// <param name="ErasedAt">The version's last rewrite. The next one makes the positions invalid.</param>
/// <param name="IsComplete">False if some of the predictions could not be told from the others.</param>
public sealed record ScoredPositions(
    DateTimeOffset? ErasedAt,
    IReadOnlyList<long> Rows,
    bool IsComplete
);
