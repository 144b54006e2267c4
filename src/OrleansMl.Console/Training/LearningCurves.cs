using OrleansMl.Console.Charts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Training;

/// <summary>Turns a run's metric points into one chart per metric, with one curve per split.</summary>
internal static class LearningCurves
{
    private const string Step = "step";
    private const string Folds = "cross_validation";
    private static readonly string[] SeriesOrder = ["train", "validation", Step, Folds];

    /// <summary>Returns the charts, the loss first and then those with the most splits. A metric without a curve of at least two points gets none.</summary>
    /// <param name="points">The points, ordered by step.</param>
    /// <param name="config">The run's configuration; null if it cannot be parsed.</param>
    public static IReadOnlyList<RunChart> Of(
        IEnumerable<MetricPoint> points,
        TrainingConfig? config
    )
    {
        var across = AxisOf(config);
        return
        [
            .. points
                .Where(point => IsOnCurve(point, config))
                .SelectMany(
                    point => point.Values,
                    (point, value) =>
                        (
                            Metric: value.Key,
                            point.Series,
                            Point: new ChartPoint(point.Step, value.Value)
                        )
                )
                .GroupBy(sample => sample.Metric)
                .OrderBy(metric => metric.Key != MetricNames.Loss)
                .ThenByDescending(metric => metric.DistinctBy(sample => sample.Series).Count())
                .ThenBy(metric => MetricCatalog.RankOf(metric.Key))
                .ThenBy(metric => metric.Key, StringComparer.Ordinal)
                .Select(metric => new RunChart(
                    metric.Key,
                    across,
                    [
                        .. metric
                            .GroupBy(sample => sample.Series, sample => sample.Point)
                            .OrderBy(series => Array.IndexOf(SeriesOrder, series.Key))
                            .Select(series => ToSeries(series.Key, [.. series], config)),
                    ]
                ))
                .Where(chart => chart.Series.Any(series => series.Points.Count > 1)),
        ];
    }

    private static bool IsOnCurve(MetricPoint point, TrainingConfig? config) =>
        config switch
        {
            { CrossValidation: not null } => point.Series == Folds,
            // The final scores are stored at the last round, but describe the best round, or all outputs together.
            { Family.Traits.FitsOutputsInTurn: true }
                when config.Trees.EarlyStoppingRounds is not null
                    || !RunMetrics.HasOneHead(config) => point.Values.Count == 1
                && SeriesOrder.Contains(point.Series),
            // The solver's objective includes the penalty, so it cannot share an axis with the scores.
            { Family.Traits.IsSolved: true } => point.Series == Step,
            _ => SeriesOrder.Contains(point.Series),
        };

    private static string AxisOf(TrainingConfig? config) =>
        config switch
        {
            { CrossValidation: not null } => "fold",
            { Family.Traits: { FitsOutputsInTurn: true } traits }
                when !RunMetrics.HasOneHead(config) =>
                $"{traits.StepName}, one output after another",
            _ => config?.Family.Traits.StepName ?? "step",
        };

    private static ChartSeries ToSeries(
        string series,
        IReadOnlyList<ChartPoint> points,
        TrainingConfig? config
    ) =>
        series switch
        {
            // An ensemble counts one step per member and fold.
            Folds => new(
                "held-out fold",
                [
                    .. points.Select(point =>
                        point with
                        {
                            X = point.X / Math.Max(1, config?.Members.Count ?? 1),
                        }
                    ),
                ]
            ),
            Step when config is { Family.Traits.IsSolved: true } => new("train", points),
            Step => new("training batches", points),
            "validation" when config?.Online is not null => new(
                "events, before training on them",
                points
            ),
            _ => new(series, points),
        };
}
