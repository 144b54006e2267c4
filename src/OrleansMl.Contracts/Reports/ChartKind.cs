namespace OrleansMl.Contracts.Reports;

/// <summary>How a chart draws its series.</summary>
public enum ChartKind
{
    /// <summary>
    /// A line chart, with one line through the points of each series. If a series has no X values, the chart's categories serve as the X axis.
    /// </summary>
    Line = 0,

    /// <summary>A bar chart with one bar for each category and series. The bar's length is the Y value.</summary>
    Bar = 1,

    /// <summary>
    /// A scatter plot with one dot per point. If the chart has categories, their names appear on the Y axis: the first at Y = 0, the
    /// second at Y = 1, and so on.
    /// </summary>
    Scatter = 2,

    /// <summary>A heat map with one row per series and one column per category. Each cell is colored by its Y value.</summary>
    HeatMap = 3,
}
