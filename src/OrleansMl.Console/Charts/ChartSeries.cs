namespace OrleansMl.Console.Charts;

/// <summary>A curve.</summary>
/// <param name="Name">What it is, for the legend.</param>
/// <param name="Points">Its points, from left to right.</param>
public sealed record ChartSeries(string Name, IReadOnlyList<ChartPoint> Points)
{
    /// <summary>The number that selects its color and dashes, so that it looks the same in several charts; null uses its position.</summary>
    public int? Style { get; init; }
}
