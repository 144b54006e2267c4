using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>A prediction, or a row of a first table, with what is known of its outcome.</summary>
/// <param name="KnownAt">When the outcome arrived; null if it has not, or if the time is unknown.</param>
/// <param name="Label">The outcome; null while the case is open.</param>
/// <param name="Served">The prediction; null for a row of a table.</param>
public readonly record struct OutcomeCase(
    DateTimeOffset PredictedAt,
    DateTimeOffset? KnownAt,
    GroundTruth? Label,
    PredictedValue? Served
);
