namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>A row that is far from the reference data.</summary>
/// <param name="Row">Its index in the request.</param>
/// <param name="Ratio">Its distance divided by the threshold; above 1.</param>
/// <param name="Input">The input that contributes most to the distance from the nearest reference row.</param>
public readonly record struct DistantRow(int Row, double Ratio, string Input);
