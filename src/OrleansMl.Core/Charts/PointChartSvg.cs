using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Charts;

/// <summary>Draws line and scatter charts.</summary>
internal sealed class PointChartSvg
{
    private const double Top = 8;
    private const double Right = ChartSvg.Width - 12;
    private const double PlotHeight = 220;
    private const double RowHeight = 24;
    private const int MaxLabelLength = 18;
    private const int MaxSlantedLength = 12;

    /// <summary>A line with at most this many points marks each of them.</summary>
    private const int MaxMarkedPoints = 12;

    /// <summary>The steps of the color scale.</summary>
    private const int Shades = 5;

    private readonly Markup _svg;
    private readonly ReportChart _chart;
    private readonly bool _hasRows;
    private readonly bool _hasColumns;
    private readonly double _left;
    private readonly double _bottom;
    private readonly NumberAxis _x;
    private readonly NumberAxis _y;

    private PointChartSvg(Markup svg, ReportChart chart)
    {
        _svg = svg;
        _chart = chart;
        _hasColumns = chart.Categories.Count > 0 && chart.Series.All(series => series.X.Count == 0);
        _hasRows = chart is { Kind: ChartKind.Scatter, Categories.Count: > 0 } && !_hasColumns;

        _bottom = Top + (_hasRows ? RowHeight * chart.Categories.Count : PlotHeight);
        _y = NumberAxis.Linear(
            chart.Series.SelectMany(series => series.Y.Concat(series.Low).Concat(series.High)),
            _bottom,
            Top,
            5
        );
        _left = _hasRows
            ? ChartSvg.WidthOf(chart.Categories, MaxLabelLength) + 10
            : ChartSvg.WidthOf(_y.Marks.Select(mark => mark.Label), MaxLabelLength) + 26;
        _x = NumberAxis.Linear(
            chart.Series.SelectMany(series => series.Y.Select((_, i) => XOf(series, i))),
            _left,
            Right,
            5
        );
    }

    private double ColumnWidth => (Right - _left) / _chart.Categories.Count;

    /// <summary>Draws the chart and returns its height.</summary>
    public static double Draw(Markup svg, ReportChart chart)
    {
        var drawing = new PointChartSvg(svg, chart);
        drawing.AddVerticalAxis();
        var height = drawing.AddHorizontalAxis();
        foreach (var (series, style) in ChartSvg.Styled(chart))
            drawing.AddSeries(series, style);
        return height;
    }

    private static double XOf(ReportSeries series, int index) =>
        series.X.Count == 0 ? index : ChartSvg.At(series.X, index);

    private double PlaceX(double x) =>
        _hasColumns ? _left + ((x + 0.5) * ColumnWidth) : _x.Place(x);

    private double PlaceY(double y) => _hasRows ? _bottom - ((y + 0.5) * RowHeight) : _y.Place(y);

    private void AddVerticalAxis()
    {
        var marks = _hasRows
            ? [.. _chart.Categories.Select((label, row) => (PlaceY(row), label))]
            : _y.Marks;
        AxisSvg.AddVertical(_svg, marks, _left, Right, gap: 6, MaxLabelLength);

        if (!_hasRows)
            ChartSvg.AddText(_svg, _chart.YLabel, (11, (Top + _bottom) / 2), "middle", 36, -90);
    }

    /// <summary>Draws the axis and returns the chart's height.</summary>
    private double AddHorizontalAxis()
    {
        var labels = 15.0;
        if (_hasColumns)
            labels = AddCategories();
        else
            AxisSvg.AddHorizontal(_svg, _x.Marks, Top, _bottom);

        var length = (int)((Right - _left + 24) / ChartSvg.CharacterWidth);
        ChartSvg.AddText(
            _svg,
            _chart.XLabel,
            ((_left + Right) / 2, _bottom + labels + 18),
            "middle",
            length
        );
        return _bottom + labels + 24;
    }

    /// <summary>Labels the columns, slanted if they are crowded, and returns the labels' height.</summary>
    private double AddCategories()
    {
        var isSlanted = ChartSvg.WidthOf(_chart.Categories, 56) > ColumnWidth;
        var every = (int)Math.Ceiling(15 / ColumnWidth);
        foreach (
            var (index, label) in _chart
                .Categories.Index()
                .Where(category => category.Index % every == 0)
        )
        {
            var x = PlaceX(index);
            ChartSvg.AddLine(_svg, "grid", (x, Top), (x, _bottom));
            if (isSlanted)
                ChartSvg.AddText(_svg, label, (x + 3, _bottom + 12), "end", MaxSlantedLength, -45);
            else
                ChartSvg.AddText(_svg, label, (x, _bottom + 15), "middle");
        }
        return isSlanted ? 12 + (0.71 * ChartSvg.WidthOf(_chart.Categories, MaxSlantedLength)) : 15;
    }

    private void AddSeries(ReportSeries series, string style)
    {
        var points = Enumerable
            .Range(0, series.Y.Count)
            .Where(i => double.IsFinite(XOf(series, i)) && double.IsFinite(series.Y[i]))
            .Select(i => (Index: i, X: PlaceX(XOf(series, i)), Y: PlaceY(series.Y[i])))
            .ToList();
        var isScatter = _chart.Kind is ChartKind.Scatter && !series.IsReference;

        _svg.Add($"<g class=\"{style}\"><title>{series.Name}</title>");
        foreach (var (i, x, _) in points)
        {
            var low = ChartSvg.At(series.Low, i);
            var high = ChartSvg.At(series.High, i);
            if (double.IsFinite(low) && double.IsFinite(high))
                ChartSvg.AddLine(_svg, "interval", (x, PlaceY(low)), (x, PlaceY(high)));
        }

        if (!isScatter)
            AddPath(points);
        if (isScatter || (!series.IsReference && points.Count <= MaxMarkedPoints))
            AddDots(series, points);
        _svg.Add($"</g>");
    }

    private void AddPath(List<(int Index, double X, double Y)> points)
    {
        _svg.Add($"<path d=\"");
        var previous = int.MinValue;
        foreach (var (index, x, y) in points)
        {
            // A missing point interrupts the line.
            _svg.Add($"{(index == previous + 1 ? "L" : "M")}{x} {y}");
            previous = index;
        }
        _svg.Add($"\"/>");
    }

    private void AddDots(ReportSeries series, List<(int Index, double X, double Y)> points)
    {
        var isCloud = points.Count > MaxMarkedPoints;
        var radius = points.Count switch
        {
            1 => 5,
            > 300 => 1.8,
            _ => isCloud ? 2.4 : 3,
        };
        foreach (var (index, x, y) in points)
        {
            var color = ChartSvg.At(series.Color, index);
            var shade = (series.Color.Count > 0, double.IsFinite(color)) switch
            {
                (true, true) => $" v{Math.Clamp((int)(color * Shades), 0, Shades - 1)}",
                (true, false) => " uncolored",
                _ => "",
            };
            _svg.Add(
                $"<circle class=\"{(isCloud ? "cloud" : "mark")}{shade}\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>"
            );
        }
    }
}
