using OrleansMl.Console.Charts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Training;

/// <summary>Groups a run's metric points into one chart per metric and one curve per series.</summary>
internal sealed class RunCurves
{
    private static readonly string[] SeriesOrder =
    [
        "step",
        "train",
        "validation",
        "cross_validation",
        "test",
    ];
    private readonly Dictionary<string, Dictionary<string, SortedList<double, double>>> _metrics =
    [];

    /// <summary>The number of stored points.</summary>
    public int Count { get; private set; }

    /// <summary>Adds points, replacing any with the same series and step.</summary>
    public void Add(IEnumerable<MetricPoint> points)
    {
        foreach (var point in points)
        {
            foreach (var (metric, value) in point.Values)
            {
                if (!_metrics.TryGetValue(metric, out var series))
                {
                    series = [];
                    _metrics[metric] = series;
                }
                if (!series.TryGetValue(point.Series, out var curve))
                {
                    curve = [];
                    series[point.Series] = curve;
                }
                var before = curve.Count;
                curve[point.Step] = value;
                Count += curve.Count - before;
            }
        }
    }

    /// <summary>Returns the charts, loss first.</summary>
    public IReadOnlyList<(string Metric, IReadOnlyList<ChartSeries> Series)> Charts() =>
        [
            .. _metrics
                .OrderBy(metric => metric.Key != MetricNames.Loss)
                .ThenBy(metric => MetricCatalog.RankOf(metric.Key))
                .ThenBy(metric => metric.Key, StringComparer.Ordinal)
                .Select(metric =>
                    (
                        metric.Key,
                        (IReadOnlyList<ChartSeries>)
                            [
                                .. metric
                                    .Value.OrderBy(series => Rank(SeriesOrder, series.Key))
                                    .Select(series => new ChartSeries(
                                        series.Key == "step" ? "training step" : series.Key,
                                        [
                                            .. series.Value.Select(point => new ChartPoint(
                                                point.Key,
                                                point.Value
                                            )),
                                        ]
                                    )),
                            ]
                    )
                ),
        ];

    private static int Rank(string[] order, string name) =>
        Array.IndexOf(order, name) is var at and >= 0 ? at : order.Length;
}
