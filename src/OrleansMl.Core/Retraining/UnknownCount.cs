namespace OrleansMl.Core.Retraining;

/// <summary>How many reports had matched no prediction by some time.</summary>
public readonly record struct UnknownCount(DateTimeOffset At, long Reports);
