namespace OrleansMl.Core.Training.Evaluators;

/// <summary>The rows of each of two classes that have one score.</summary>
public readonly record struct ScoreCounts(int Positives, int Negatives);
