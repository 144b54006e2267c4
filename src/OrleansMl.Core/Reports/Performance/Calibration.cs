using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports whether probabilities match observed frequencies: those of the positive class, or else of the predicted class.</summary>
internal static class Calibration
{
    private const int Bins = 10;
    private const int RowsPerBin = 40;

    /// <summary>An expected calibration error below this is not worth a finding.</summary>
    private const double NotableError = 0.05;

    /// <summary>The error that must remain when every bin gets the benefit of its interval.</summary>
    private const double CertainError = 0.02;

    /// <summary>For a rare class, absolute errors are small even when the probabilities are off by this factor.</summary>
    private const double NotableRatio = 1.5;

    /// <summary>The part of the calibration error that a wrong mean probability must explain to count as its cause.</summary>
    private const double ShiftShare = 0.8;

    public static void Write(ScoredRows scored, SectionWriter section)
    {
        var positive = scored.Context.PositiveClass;
        var predictions = scored.Context.Predictions;
        var labels = Array.ConvertAll(scored.All, row => positive ?? (int)scored.Predicted[row]);
        var claimed = Array.ConvertAll(scored.All, row =>
            predictions.ProbabilityOf(row, labels[row])
        );
        var observed = Array.ConvertAll(scored.All, row =>
            (int)scored.Targets[row] == labels[row] ? 1.0 : 0.0
        );

        var error =
            scored
                .All.GroupBy(row => Math.Clamp((int)Math.Ceiling(claimed[row] * Bins), 1, Bins))
                .Sum(bin => Math.Abs(bin.Sum(row => observed[row] - claimed[row])))
            / claimed.Length;
        section.AddMetric(
            "ece",
            $"Expected calibration error ({Bins} bins)",
            error,
            higherIsBetter: false
        );
        if (positive is not null)
            section.AddMetric(
                "brier",
                "Brier score",
                scored.All.Average(row => Math.Pow(claimed[row] - observed[row], 2)),
                higherIsBetter: false
            );

        var bins = QuantileBins(claimed)
            .Select(rows => Summarize(rows, claimed, observed, scored.Dependence))
            .ToList();
        section.Add(
            Chart(
                bins,
                positive is null
                    ? "the predicted class"
                    : $"'{scored.Context.Classes[positive.Value]}'"
            )
        );

        var whole = Summarize(scored.All, claimed, observed, scored.Dependence);
        var certain = bins.Sum(bin => bin.Excess * bin.Rows) / claimed.Length;
        var isOffByFactor =
            positive is not null
            && (
                whole.Claimed > NotableRatio * whole.Interval.High
                || whole.Claimed * NotableRatio < whole.Interval.Low
            );
        if ((error < NotableError || certain < CertainError) && !isOffByFactor)
            return;

        // If nearly all bins err in one direction, the class's frequency is off, not the model's confidence.
        var isShifted =
            positive is not null && Math.Abs(whole.Claimed - whole.Observed) > ShiftShare * error;
        var worst = bins.MaxBy(bin => bin.Excess)!;
        section.AddFinding(
            FindingSeverity.Warning,
            "miscalibrated",
            "The predicted probabilities do not match the observed frequencies.",
            $"expected calibration error {error:0.000}; in the worst bin ({worst.Rows:N0} rows), the mean predicted probability is {worst.Claimed:0.0%} but the observed frequency is {worst.Observed:0.0%}",
            Advise(scored, isShifted)
        );
    }

    private static string Advise(ScoredRows scored, bool isShifted)
    {
        if (scored.Head is { ClassWeights.Count: > 0 })
            return "Class weights shift the probabilities. If you need calibrated probabilities, train without class weights.";

        var confidence = scored.All.Average(row =>
            scored.Context.Predictions.ProbabilityOf(row, (int)scored.Predicted[row])
        );
        return (confidence - scored.MainScore(scored.All)) switch
        {
            > CertainError when !isShifted =>
                "The model is overconfident: stop training earlier, add regularization, or retrain on recent rows.",
            < -CertainError when !isShifted =>
                "The model is underconfident: train longer or with less regularization.",
            _ =>
                "The frequencies of the classes may have changed: retrain on recent rows, or use the scores for ranking only.",
        };
    }

    /// <summary>Splits the rows into bins of about equal size, so that a rare class gets a curve too. Equal probabilities stay together.</summary>
    private static IEnumerable<int[]> QuantileBins(double[] probabilities)
    {
        int[] order =
        [
            .. Enumerable.Range(0, probabilities.Length).OrderBy(row => probabilities[row]),
        ];
        var count = Math.Clamp(order.Length / RowsPerBin, 3, Bins);
        double[] edges =
        [
            .. Enumerable
                .Range(1, count - 1)
                .Select(bin => probabilities[order[(order.Length - 1) * bin / count]]),
        ];
        return order
            .GroupBy(row => edges.Count(edge => edge < probabilities[row]))
            .Select(bin => bin.ToArray());
    }

    private static Bin Summarize(
        int[] rows,
        double[] claimed,
        double[] observed,
        RowDependence dependence
    )
    {
        var frequency = LinearizedMetric.Ratio("frequency", rows, row => observed[row], _ => 1)!;
        var interval = Variance.OfClusters(dependence.SumByGroup(frequency.Influence, rows))
            is { } variance
            ? MetricIntervals.Wilson(frequency.Value, variance, rows.Length)
            : new ConfidenceInterval { Low = 0, High = 1 };
        return new Bin(rows.Length, rows.Average(row => claimed[row]), frequency.Value, interval);
    }

    private static ReportChart Chart(List<Bin> bins, string subject)
    {
        var highest = bins.Max(bin => Math.Max(bin.Claimed, bin.Interval.High));
        return new ReportChart
        {
            Name = "calibration_curve",
            Title = "Calibration curve",
            Description =
                $"The rows are binned by the predicted probability of {subject}, with about the same number of rows in each bin. A point below the diagonal means that the predicted probabilities are too high.",
            Kind = ChartKind.Line,
            XLabel = "Mean predicted probability",
            YLabel = "Observed frequency",
            Series =
            [
                new ReportSeries
                {
                    Name = "Model, with 95% intervals",
                    X = [.. bins.Select(bin => bin.Claimed)],
                    Y = [.. bins.Select(bin => bin.Observed)],
                    Low = [.. bins.Select(bin => bin.Interval.Low)],
                    High = [.. bins.Select(bin => bin.Interval.High)],
                },
                new ReportSeries
                {
                    Name = "Perfect calibration",
                    X = [0, highest],
                    Y = [0, highest],
                    IsReference = true,
                },
            ],
        };
    }

    private sealed record Bin(
        int Rows,
        double Claimed,
        double Observed,
        ConfidenceInterval Interval
    )
    {
        /// <summary>How far the mean probability lies outside the interval of the observed frequency.</summary>
        public double Excess =>
            Math.Abs(Claimed - Math.Clamp(Claimed, Interval.Low, Interval.High));
    }
}
