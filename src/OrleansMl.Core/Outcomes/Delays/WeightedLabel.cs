using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>A label that an open prediction may have, and its probability.</summary>
public readonly record struct WeightedLabel(GroundTruth Label, double Weight);
