namespace OrleansMl.Contracts.Reports;

/// <summary>How a chart draws its series.</summary>
public enum ChartKind
{
    /// <summary>A line through each series' points. Without X values, the points are at the chart's categories.</summary>
    Line = 0,

    /// <summary>One bar per category and series, whose length is the Y value.</summary>
    Bar = 1,

    /// <summary>A dot per point. If the chart has categories, they label the Y values 0, 1, 2 and so on.</summary>
    Scatter = 2,

    /// <summary>A grid with one row per series and one column per category, colored by the Y values.</summary>
    HeatMap = 3,
}
