using Marks = System.Collections.Generic.IReadOnlyList<(double Place, string Label)>;

namespace OrleansMl.Core.Charts;

/// <summary>Draws the grid lines and labels of the charts in reports and in the console.</summary>
public static class AxisSvg
{
    /// <summary>Returns the escaped SVG of both axes, for a caller that draws its own series. The grid has only horizontal lines.</summary>
    public static string Render(
        Marks x,
        Marks y,
        (double Left, double Right, double Bottom) plot,
        (int X, int Y)? maxLength = null
    )
    {
        var svg = new Markup();
        AddVertical(svg, y, plot.Left, plot.Right, gap: 8, maxLength?.Y ?? int.MaxValue);
        foreach (var (place, label) in x)
            ChartSvg.AddText(
                svg,
                label,
                (place, plot.Bottom + 22),
                "middle",
                maxLength?.X ?? int.MaxValue
            );
        return svg.ToString();
    }

    internal static void AddVertical(
        Markup svg,
        Marks marks,
        double left,
        double right,
        double gap,
        int maxLength
    )
    {
        foreach (var (y, label) in marks)
        {
            ChartSvg.AddLine(svg, "grid", (left, y), (right, y));
            ChartSvg.AddText(svg, label, (left - gap, y + 4), "end", maxLength);
        }
    }

    /// <summary>Draws a horizontal axis, and skips labels that would overlap.</summary>
    internal static void AddHorizontal(Markup svg, Marks marks, double top, double bottom)
    {
        var spacing = Math.Abs(marks[^1].Place - marks[0].Place) / (marks.Count - 1);
        var labelWidth = ChartSvg.WidthOf(marks.Select(mark => mark.Label), 20) + 6;
        var every = (int)Math.Ceiling(labelWidth / spacing);
        foreach (var (index, (x, label)) in marks.Index())
        {
            ChartSvg.AddLine(svg, "grid", (x, top), (x, bottom));
            var center = Math.Min(x, ChartSvg.Width - (ChartSvg.WidthOf([label], 20) / 2));
            if (index % every == 0)
                ChartSvg.AddText(svg, label, (center, bottom + 15), "middle");
        }
    }
}
