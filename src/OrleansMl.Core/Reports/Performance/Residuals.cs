using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports a regression's residuals, which are the actual minus the predicted values.</summary>
internal static class Residuals
{
    private const int MaxPoints = 1_000;
    private const int MaxHistogramBins = 30;

    /// <summary>A mean residual below this fraction of the root mean squared error is not worth a finding.</summary>
    private const double NotableBias = 0.25;

    /// <summary>The same for the difference between a quantile's level and its coverage.</summary>
    private const double NotableCoverageGap = 0.03;

    private const double Significance = 0.001;

    public static void Write(ScoredRows scored, SectionWriter section)
    {
        var residuals = Array.ConvertAll(scored.All, row =>
            scored.Targets[row] - scored.Predicted[row]
        );
        section.AddMetric(
            "mean_residual",
            "Mean residual (actual − predicted)",
            residuals.Average()
        );

        var count = Math.Min(MaxPoints, residuals.Length);
        int[] shown =
        [
            .. Enumerable.Range(0, count).Select(i => (int)((long)i * residuals.Length / count)),
        ];
        var sample =
            count < residuals.Length
                ? $" {count:N0} of the {residuals.Length:N0} rows are shown."
                : "";
        double[] predicted = [.. shown.Select(row => scored.Predicted[row])];
        double[] ends = [predicted.Min(), predicted.Max()];

        section.Add(
            new ReportChart
            {
                Name = "actual_by_prediction",
                Title = "Actual and predicted values",
                Description = $"Rows on the diagonal are predicted exactly.{sample}",
                Kind = ChartKind.Scatter,
                XLabel = $"Predicted {scored.Context.Label}",
                YLabel = $"Actual {scored.Context.Label}",
                Series =
                [
                    new ReportSeries
                    {
                        Name = "Rows",
                        X = predicted,
                        Y = [.. shown.Select(row => scored.Targets[row])],
                    },
                    new ReportSeries
                    {
                        Name = "Exact prediction",
                        X = ends,
                        Y = ends,
                        IsReference = true,
                    },
                ],
            }
        );
        section.Add(
            new ReportChart
            {
                Name = "residuals",
                Title = "Residuals",
                Description =
                    $"A curve shows a pattern that the model misses; a funnel shows errors that grow with the prediction.{sample}",
                Kind = ChartKind.Scatter,
                XLabel = $"Predicted {scored.Context.Label}",
                YLabel = "Actual − predicted",
                Series =
                [
                    new ReportSeries
                    {
                        Name = "Rows",
                        X = predicted,
                        Y = [.. shown.Select(row => residuals[row])],
                    },
                    new ReportSeries
                    {
                        Name = "Exact prediction",
                        X = ends,
                        Y = [0, 0],
                        IsReference = true,
                    },
                ],
            }
        );
        if (residuals.Max() > residuals.Min())
            section.Add(Histogram(residuals));

        if (scored.Context.Quantile is { } level)
            CheckCoverage(scored, residuals, level, section);
        else
            CheckBias(scored, residuals, section);
    }

    private static ReportChart Histogram(double[] residuals)
    {
        var counts = new double[Math.Clamp((int)Math.Sqrt(residuals.Length), 2, MaxHistogramBins)];
        var lowest = residuals.Min();
        var width = (residuals.Max() - lowest) / counts.Length;
        foreach (var residual in residuals)
            counts[Math.Min((int)((residual - lowest) / width), counts.Length - 1)]++;

        // The outline of the bars: up or down at each edge, then across.
        var edges = Enumerable.Range(0, counts.Length + 1).Select(edge => lowest + (edge * width));
        return new ReportChart
        {
            Name = "residual_histogram",
            Title = "Distribution of the residuals",
            Description = "A long tail shows that a few rows have large errors.",
            Kind = ChartKind.Line,
            XLabel = "Actual − predicted",
            YLabel = "Rows",
            Series =
            [
                new ReportSeries
                {
                    Name = "Rows",
                    X = [.. edges.SelectMany(edge => new[] { edge, edge })],
                    Y = [0, .. counts.SelectMany(rows => new[] { rows, rows }), 0],
                },
            ],
        };
    }

    private static void CheckBias(ScoredRows scored, double[] residuals, SectionWriter section)
    {
        var bias = residuals.Average();
        var error = scored.Metrics[MetricNames.RootMeanSquaredError];

        // An exact model's rounding errors can all have one sign.
        var isExact = scored.Metrics.GetValueOrDefault(MetricNames.R2) > 0.9999;
        if (isExact || Math.Abs(bias) < NotableBias * error || !DiffersFromZero(scored, residuals))
            return;

        section.AddFinding(
            FindingSeverity.Warning,
            "biased_predictions",
            $"The predictions are systematically too {(bias > 0 ? "low" : "high")}.",
            $"mean residual {ScoredRows.Format(bias)} with rmse {ScoredRows.Format(error)}",
            "Check whether the target has drifted since the training data was collected, and retrain on recent rows."
        );
    }

    private static void CheckCoverage(
        ScoredRows scored,
        double[] residuals,
        double level,
        SectionWriter section
    )
    {
        // A prediction that equals the value may count either way, which matters for targets with many ties.
        var below = residuals.Average(r => r < 0 ? 1.0 : 0);
        var covered = scored.Metrics[MetricNames.Covered];
        var gap = Math.Abs(level - Math.Clamp(level, below, covered));
        if (
            gap < NotableCoverageGap
            || !DiffersFromZero(scored, Array.ConvertAll(residuals, r => (r <= 0 ? 1 : 0) - level))
        )
            return;

        section.AddFinding(
            FindingSeverity.Warning,
            "miscalibrated",
            "The quantile predictions have the wrong coverage: too many or too few actual values fall below them.",
            $"{covered:0.0%} of the values are at or below the {level:0.#%} quantile",
            "Retrain on recent rows. If the coverage is correct only on the training rows, the model may be overfitting, so add regularization."
        );
    }

    private static bool DiffersFromZero(ScoredRows scored, double[] values)
    {
        var mean = LinearizedMetric.Mean("mean", [.. values]);
        if (
            Variance.OfClusters(scored.Dependence.SumByGroup(mean.Influence, scored.All))
            is not { } variance
        )
            return false;

        // Equal values have no variance, but a few of them can be equal by chance.
        var deviation = Math.Max(Math.Sqrt(variance.Value), values.Max(Math.Abs) / values.Length);
        return SpecialFunctions.TwoSidedStudent(mean.Value / deviation, variance.Degrees)
            < Significance;
    }
}
