namespace OrleansMl.Contracts.Reports;

/// <summary>The data of a chart.</summary>
public sealed record ReportChart
{
    /// <summary>The chart's name within its report section, in snake_case.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>An explanation of how to read the chart, or an empty string.</summary>
    public string Description { get; init; } = "";

    /// <summary>How the series are drawn.</summary>
    public required ChartKind Kind { get; init; }

    /// <summary>The label of the X axis, which describes the X values or the categories.</summary>
    public string XLabel { get; init; } = "";

    /// <summary>The label of the Y axis. In a heat map, the label describes the rows.</summary>
    public string YLabel { get; init; } = "";

    /// <summary>
    /// The names of the chart's categories. The documentation of <see cref="ChartKind"/> explains how each kind of chart uses the
    /// categories.
    /// </summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The series.</summary>
    public required IReadOnlyList<ReportSeries> Series { get; init; }
}
