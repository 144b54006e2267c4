using OrleansMl.Core.Outcomes.Races;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>What a cycle hands to its flow's promotion. Without an obstacle or a replacement, it is the version that it has trained.</summary>
/// <param name="Obstacle">Why it hands over nothing; or null.</param>
/// <param name="Replacement">What replaces a champion that has lost the race; or null.</param>
public sealed record CandidateVerdict(string? Obstacle = null, ReplacementKind? Replacement = null);
