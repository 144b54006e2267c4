namespace OrleansMl.Contracts.Reports;

/// <summary>One series of a chart. Every list is empty or as long as <see cref="Y"/>; a point with NaN is not drawn.</summary>
public sealed record ReportSeries
{
    /// <summary>The legend entry; in a heat map, the row's label.</summary>
    public required string Name { get; init; }

    /// <summary>The X values; empty if the points belong to the chart's categories.</summary>
    public IReadOnlyList<double> X { get; init; } = [];

    /// <summary>The Y values.</summary>
    public required IReadOnlyList<double> Y { get; init; }

    /// <summary>The lower bounds of the Y values' intervals.</summary>
    public IReadOnlyList<double> Low { get; init; } = [];

    /// <summary>The upper bounds of the Y values' intervals.</summary>
    public IReadOnlyList<double> High { get; init; } = [];

    /// <summary>In a scatter chart: each point's color, from 0 (low) to 1 (high), or NaN for none.</summary>
    public IReadOnlyList<double> Color { get; init; } = [];

    /// <summary>Whether the series is a dashed reference line, such as the diagonal of a ROC curve.</summary>
    public bool IsReference { get; init; }
}
