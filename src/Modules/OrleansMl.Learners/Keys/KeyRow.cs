namespace OrleansMl.Learners.Keys;

/// <summary>What a learner reads from a row, apart from the model's inputs.</summary>
/// <param name="Actual">The target or the watched value; 1 or 0 for a class.</param>
internal readonly record struct KeyRow(string? Key, double? Actual, DateTimeOffset? Time);
