namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>The time span of a quality window.</summary>
/// <param name="Begin">Its start, in seconds since 1970.</param>
/// <param name="Seconds">Its length.</param>
public sealed record QualityPeriod(long Begin, int Seconds);
