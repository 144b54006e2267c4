using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Charts;

/// <summary>Draws horizontal bars, which leave room for long category names.</summary>
internal static class BarChartSvg
{
    private const double Top = 4;
    private const double BarHeight = 15;
    private const double Gap = 7;
    private const int MaxLabelLength = 22;

    /// <summary>Draws the chart and returns its height.</summary>
    public static double Draw(Markup svg, ReportChart chart)
    {
        var bars = ChartSvg.Styled(chart).Where(each => !each.Series.IsReference).ToList();
        var rowHeight = (bars.Count * BarHeight) + Gap;
        var bottom = Top + (rowHeight * chart.Categories.Count);

        // The values form a column on the right, where no bar or interval can cover them.
        var values = bars.SelectMany(bar => bar.Series.Y).Where(double.IsFinite);
        var left = ChartSvg.WidthOf(chart.Categories, MaxLabelLength) + 12;
        var right = ChartSvg.Width - ChartSvg.WidthOf(values.Select(ChartLabels.Number), 10) - 10;
        var scale = NumberAxis.Linear(
            chart
                .Series.SelectMany(series => series.Y.Concat(series.Low).Concat(series.High))
                .Append(0),
            left,
            right,
            5
        );
        AxisSvg.AddHorizontal(svg, scale.Marks, Top, bottom);

        foreach (var (row, category) in chart.Categories.Index())
        {
            var top = Top + (row * rowHeight);
            ChartSvg.AddText(
                svg,
                category,
                (left - 6, top + (rowHeight / 2) + 4),
                "end",
                MaxLabelLength
            );
            foreach (var (index, (series, style)) in bars.Index())
                AddBar(svg, scale, series, style, row, top + (Gap / 2) + (index * BarHeight));

            foreach (
                var value in chart
                    .Series.Where(series => series.IsReference)
                    .Select(series => ChartSvg.At(series.Y, row))
                    .Where(double.IsFinite)
            )
                svg.Add(
                    $"<g class=\"reference\"><path d=\"M{scale.Place(value)} {top}v{rowHeight}\"/></g>"
                );
        }

        var length = (int)(ChartSvg.Width / ChartSvg.CharacterWidth);
        var center = Math.Min(
            (left + right) / 2,
            ChartSvg.Width - (ChartSvg.WidthOf([chart.YLabel], length) / 2)
        );
        ChartSvg.AddText(svg, chart.YLabel, (center, bottom + 33), "middle", length);
        return bottom + 39;
    }

    private static void AddBar(
        Markup svg,
        NumberAxis scale,
        ReportSeries series,
        string style,
        int row,
        double top
    )
    {
        var value = ChartSvg.At(series.Y, row);
        if (!double.IsFinite(value))
            return;

        var zero = scale.Place(0);
        var end = scale.Place(value);
        var middle = top + (BarHeight / 2);
        svg.Add(
            $"<rect class=\"{style} column\" x=\"{Math.Min(zero, end)}\" y=\"{top + 0.5}\" width=\"{Math.Abs(end - zero)}\" height=\"{BarHeight - 1}\"/>"
        );
        ChartSvg.AddText(svg, ChartLabels.Number(value), (ChartSvg.Width - 1, middle + 4), "end");

        var low = ChartSvg.At(series.Low, row);
        var high = ChartSvg.At(series.High, row);
        if (double.IsFinite(low) && double.IsFinite(high))
            ChartSvg.AddLine(
                svg,
                "whisker",
                (scale.Place(low), middle),
                (scale.Place(high), middle)
            );
    }
}
