namespace OrleansMl.Console.Charts;

/// <param name="Name">The legend label.</param>
/// <param name="Points">The points, from left to right.</param>
public sealed record ChartSeries(string Name, IReadOnlyList<ChartPoint> Points)
{
    /// <summary>The number that selects its color and dashes, so that it looks the same in several charts; null uses its position.</summary>
    public int? Style { get; init; }

    /// <summary>The value in the legend; null shows the last point's.</summary>
    public double? Summary { get; init; }

    /// <summary>The upper edge of a shaded band, whose lower edge is <see cref="Points"/>; null for a line.</summary>
    public IReadOnlyList<ChartPoint>? Upper { get; init; }

    /// <summary>Whether each point is marked, instead of being joined by a line.</summary>
    public bool IsScatter { get; init; }
}
