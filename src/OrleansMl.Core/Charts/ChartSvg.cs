using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Charts;

/// <summary>Draws a chart as inline SVG with a legend. Colors are classes, so that they follow the page's light or dark scheme.</summary>
internal static class ChartSvg
{
    /// <summary>The width in user units. At this width, the text is still legible on a phone.</summary>
    public const double Width = 380;

    /// <summary>A generous estimate of a character's width.</summary>
    public const double CharacterWidth = 6.6;

    private const int Colors = 6;

    public static void Add(Markup html, ReportChart chart)
    {
        if (!chart.Series.Any(series => series.Y.Any(double.IsFinite)))
        {
            html.Add($"<p class=\"muted\">There are no values to draw.</p>");
            return;
        }

        var drawing = new Markup();
        var height = chart.Kind switch
        {
            ChartKind.Bar => BarChartSvg.Draw(drawing, chart),
            ChartKind.HeatMap => HeatMapSvg.Draw(drawing, chart),
            _ => PointChartSvg.Draw(drawing, chart),
        };
        html.Add(
                $"<svg viewBox=\"0 0 {Width} {height}\" role=\"img\" aria-label=\"{chart.Title}: {chart.YLabel} by {chart.XLabel}\">"
            )
            .AddTrusted(drawing.ToString())
            .Add($"</svg>");

        if (chart.Kind is not ChartKind.HeatMap)
            AddLegend(html, chart);
    }

    /// <summary>Returns each series with the classes that color it. After six colors, lines are dashed.</summary>
    public static IEnumerable<(ReportSeries Series, string Style)> Styled(ReportChart chart)
    {
        var colored = 0;
        foreach (var series in chart.Series)
        {
            var repeats = colored >= Colors ? " repeated" : "";
            yield return (
                series,
                series.IsReference ? "reference" : $"c{colored++ % Colors}{repeats}"
            );
        }
    }

    /// <summary>Returns a list's element; NaN if the list is too short.</summary>
    public static double At(IReadOnlyList<double> values, int index) =>
        index < values.Count ? values[index] : double.NaN;

    /// <summary>Returns the width that the longest label needs, up to a number of characters.</summary>
    public static double WidthOf(IEnumerable<string> labels, int maxLength) =>
        CharacterWidth
        * Math.Min(maxLength, labels.Select(label => label.Length).DefaultIfEmpty().Max());

    /// <summary>Draws a label. If it is shortened, its tooltip shows all of it.</summary>
    public static void AddText(
        Markup svg,
        string text,
        (double X, double Y) at,
        string anchor,
        int maxLength = 56,
        double angle = 0
    )
    {
        svg.Add($"<text x=\"{at.X}\" y=\"{at.Y}\" text-anchor=\"{anchor}\"");
        if (angle != 0)
            svg.Add($" transform=\"rotate({angle} {at.X} {at.Y})\"");
        svg.Add($">{ChartLabels.Shorten(text, maxLength)}");
        if (text.Length > maxLength)
            svg.Add($"<title>{text}</title>");
        svg.Add($"</text>");
    }

    public static void AddLine(
        Markup svg,
        string style,
        (double X, double Y) from,
        (double X, double Y) to
    ) =>
        svg.Add(
            $"<line class=\"{style}\" x1=\"{from.X}\" y1=\"{from.Y}\" x2=\"{to.X}\" y2=\"{to.Y}\"/>"
        );

    private static void AddLegend(Markup html, ReportChart chart)
    {
        if (chart.Series.Any(series => series.Color.Count > 0))
        {
            html.Add($"<p class=\"legend\"><span>Low <i class=\"ramp\"></i> High</span></p>");
            return;
        }
        if (chart.Series.Count < 2)
            return;

        html.Add($"<p class=\"legend\">");
        foreach (var (series, style) in Styled(chart))
        {
            var isDot = chart.Kind is not ChartKind.Line || series.Y.Count == 1;
            html.Add(
                $"<span><i class=\"{style}{(isDot && !series.IsReference ? " dot" : "")}\"></i>{series.Name}</span>"
            );
        }
        html.Add($"</p>");
    }
}
