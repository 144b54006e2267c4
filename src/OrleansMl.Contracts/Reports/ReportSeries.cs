namespace OrleansMl.Contracts.Reports;

/// <summary>
/// One data series of a chart. Each list in the series is either empty or has the same length as <see cref="Y"/>. Points with a NaN value
/// are not drawn.
/// </summary>
public sealed record ReportSeries
{
    /// <summary>The name of the series, as shown in the chart's legend. In a heat map, the name labels the series' row.</summary>
    public required string Name { get; init; }

    /// <summary>The X values; empty if the chart's categories serve as the X axis.</summary>
    public IReadOnlyList<double> X { get; init; } = [];

    /// <summary>The Y values.</summary>
    public required IReadOnlyList<double> Y { get; init; }

    /// <summary>The lower bound of the interval around each Y value.</summary>
    public IReadOnlyList<double> Low { get; init; } = [];

    /// <summary>The upper bound of the interval around each Y value.</summary>
    public IReadOnlyList<double> High { get; init; } = [];

    /// <summary>
    /// The color of each point in a scatter plot, on a scale from 0 (low) to 1 (high). NaN means that the point has no color
    /// value.
    /// </summary>
    public IReadOnlyList<double> Color { get; init; } = [];

    /// <summary>Whether the series is a dashed reference line, such as the diagonal of a ROC curve.</summary>
    public bool IsReference { get; init; }
}
