using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Charts;

/// <summary>Draws a grid of cells whose opacity shows their value, with the value itself where it fits.</summary>
internal static class HeatMapSvg
{
    private const int MaxLabelLength = 13;
    private const double MaxCellHeight = 96;
    private const double MinCellHeight = 14;

    /// <summary>Keeps the text on the strongest cell readable in both color schemes.</summary>
    private const double MaxOpacity = 0.5;

    /// <summary>Draws the chart and returns its height.</summary>
    public static double Draw(Markup svg, ReportChart chart)
    {
        var left =
            ChartSvg.WidthOf(chart.Series.Select(series => series.Name), MaxLabelLength) + 26;
        var width =
            (ChartSvg.Width - left - 2) / Math.Max(1, chart.Series.Max(series => series.Y.Count));
        var height = Math.Clamp(230.0 / chart.Series.Count, MinCellHeight, MaxCellHeight);
        var bottom = height * chart.Series.Count;

        var values = chart.Series.SelectMany(series => series.Y).Where(double.IsFinite).ToList();
        var largest = values.Max(Math.Abs);

        // Fractions are rounded like the largest one, so that a tiny value does not widen all cells.
        var areCounts = values.TrueForAll(double.IsInteger);
        var digits = areCounts ? 0 : Math.Clamp(1 - (int)Math.Floor(Math.Log10(largest)), 0, 15);
        string Format(double value) => ChartLabels.Number(Math.Round(value, digits) + 0.0);
        var textWidth = ChartSvg.WidthOf(values.Select(Format), 12);
        var textStyle = textWidth + 4 <= width ? "value" : "value tight";

        foreach (var (row, series) in chart.Series.Index())
        {
            var y = row * height;
            ChartSvg.AddText(
                svg,
                series.Name,
                (left - 6, y + (height / 2) + 4),
                "end",
                MaxLabelLength
            );
            foreach (
                var (column, value) in series.Y.Index().Where(cell => double.IsFinite(cell.Item))
            )
            {
                // The square root keeps the small counts beside a strong diagonal visible.
                var opacity =
                    0.03
                    + (
                        value == 0
                            ? 0
                            : MaxOpacity * Math.Pow(Math.Abs(value) / largest, areCounts ? 0.5 : 1)
                    );
                var x = left + (column * width);
                var text = Format(value);
                svg.Add(
                    $"<rect class=\"{(value < 0 ? "c1" : "c0")}\" x=\"{x}\" y=\"{y}\" width=\"{width * 0.98}\" height=\"{height * 0.97}\" fill-opacity=\"{opacity}\">"
                );
                svg.Add(
                    $"<title>{series.Name}, {chart.Categories.ElementAtOrDefault(column)}: {text}</title></rect>"
                );
                if (textWidth * 0.75 <= width)
                    svg.Add(
                        $"<text class=\"{textStyle}{(value == 0 ? " zero" : "")}\" x=\"{x + (width / 2)}\" y=\"{y + (height / 2) + 4}\">{text}</text>"
                    );
            }
        }

        var labels = AddColumnLabels(svg, chart.Categories, left, width, bottom);
        ChartSvg.AddText(svg, chart.YLabel, (11, bottom / 2), "middle", 30, -90);
        ChartSvg.AddText(
            svg,
            chart.XLabel,
            ((left + ChartSvg.Width) / 2, bottom + labels + 18),
            "middle",
            40
        );
        return bottom + labels + 24;
    }

    /// <summary>Labels the columns, slanted if they are crowded, and returns the labels' height.</summary>
    private static double AddColumnLabels(
        Markup svg,
        IReadOnlyList<string> labels,
        double left,
        double width,
        double top
    )
    {
        var isSlanted = ChartSvg.WidthOf(labels, MaxLabelLength) > width;
        var every = (int)Math.Ceiling(12 / width);
        foreach (var (column, label) in labels.Index().Where(label => label.Index % every == 0))
        {
            var x = left + ((column + 0.5) * width);
            if (isSlanted)
                ChartSvg.AddText(svg, label, (x + 4, top + 9), "end", MaxLabelLength, -60);
            else
                ChartSvg.AddText(svg, label, (x, top + 15), "middle", MaxLabelLength);
        }
        return isSlanted ? 9 + (0.87 * ChartSvg.WidthOf(labels, MaxLabelLength)) : 15;
    }
}
