namespace OrleansMl.Contracts.Reports;

/// <summary>The data of a chart.</summary>
public sealed record ReportChart
{
    /// <summary>The name within its section, in snake case.</summary>
    public required string Name { get; init; }

    /// <summary>The heading.</summary>
    public required string Title { get; init; }

    /// <summary>How to read the chart; may be empty.</summary>
    public string Description { get; init; } = "";

    /// <summary>How the series are drawn.</summary>
    public required ChartKind Kind { get; init; }

    /// <summary>The meaning of the X values or the categories.</summary>
    public string XLabel { get; init; } = "";

    /// <summary>The meaning of the Y values; in a heat map, of its rows.</summary>
    public string YLabel { get; init; } = "";

    /// <summary>The category labels; see <see cref="ChartKind"/>.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The series.</summary>
    public required IReadOnlyList<ReportSeries> Series { get; init; }
}
