namespace OrleansMl.Core.Tracking.Evaluation;

/// <summary>One version of a scorer, which clients use to evaluate a generative model.</summary>
/// <param name="ScorerId">The ID that all versions of the scorer share.</param>
/// <param name="Name">The scorer's name within its experiment.</param>
/// <param name="Version">The number, from 1.</param>
/// <param name="Definition">The text that the client serialized. The cluster never runs it.</param>
/// <param name="CreatedAt">Milliseconds since the Unix epoch.</param>
public sealed record ScorerVersion(
    string ScorerId,
    string Name,
    long Version,
    string Definition,
    long CreatedAt
);
