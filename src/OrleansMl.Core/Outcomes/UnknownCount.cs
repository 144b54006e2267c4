namespace OrleansMl.Core.Outcomes;

/// <summary>How many reports had matched no prediction by some time.</summary>
public readonly record struct UnknownCount(DateTimeOffset At, long Reports);
