namespace OrleansMl.Core.Retraining;

/// <summary>A model version that a cycle trained.</summary>
/// <param name="Dataset">The version of the outcomes' dataset that it learned.</param>
/// <param name="Run">Its training run, which is deleted with it.</param>
public sealed record CycleVersion(int Version, int Dataset, string Run);
