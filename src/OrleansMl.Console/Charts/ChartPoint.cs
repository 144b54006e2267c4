namespace OrleansMl.Console.Charts;

/// <summary>A point of a curve, in the units of its axes.</summary>
public readonly record struct ChartPoint(double X, double Y);
