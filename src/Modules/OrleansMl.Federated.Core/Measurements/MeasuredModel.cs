using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Metrics;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>One model's metrics as functions of the devices' sums.</summary>
/// <param name="Model">0 for the job's model, or 1 for the compared one.</param>
internal sealed record MeasuredModel(DeviceScoring Scoring, int Model)
{
    /// <summary>The position of the model's first sum.</summary>
    public int At => Header + (Model * LengthOf(Scoring));

    public int Classes => Scoring.Classes.Count;

    /// <summary>The metric that is the mean of the examples' scores, times <see cref="ScoreUnit"/>.</summary>
    public string ScoreMetric => Classes > 0 ? MetricNames.Accuracy : MetricNames.MeanAbsoluteError;

    public double ScoreUnit => Classes > 0 ? 1 : Range;

    private double Range => Scoring.Max - Scoring.Min;

    public static IReadOnlyList<string> NamesOf(DeviceScoring scoring) =>
        scoring.Classes.Count switch
        {
            0 => [MetricNames.MeanAbsoluteError, MetricNames.RootMeanSquaredError, MetricNames.R2],
            2 =>
            [
                MetricNames.Accuracy,
                MetricNames.LogLoss,
                MetricNames.Precision,
                MetricNames.Recall,
                MetricNames.F1,
                MetricNames.RocAuc,
            ],
            _ => [MetricNames.Accuracy, MetricNames.LogLoss, MetricNames.MacroF1],
        };

    public static bool IsError(string metric) =>
        metric
            is MetricNames.LogLoss
                or MetricNames.MeanAbsoluteError
                or MetricNames.RootMeanSquaredError;

    /// <summary>Returns the metrics in the order of <see cref="NamesOf"/>. Noise can push them out of their ranges, and an undefined one is not finite.</summary>
    public double[] Compute(double[] sums)
    {
        var count = sums[Examples];
        var score = sums[At + Score] / count;
        var loss = sums[At + Loss] / count;
        if (Classes == 0)
        {
            var variance = TargetVariance(sums);
            return [Range * score, Range * Math.Sqrt(Math.Max(0, loss)), 1 - (loss / variance)];
        }

        if (Classes > 2)
        {
            var present = Enumerable
                .Range(0, Classes)
                .Select(each => ClassMetrics(sums, each).F1)
                .Where(double.IsFinite);
            return
            [
                score,
                Range * loss,
                present.Select(f1 => Math.Clamp(f1, 0, 1)).DefaultIfEmpty(double.NaN).Average(),
            ];
        }

        var (precision, recall, f1) = ClassMetrics(sums, Scoring.Positive);
        return [score, Range * loss, precision, recall, f1, RocAuc(sums, binsPerStep: 1).Area];
    }

    /// <summary>Returns the metrics of the best constant prediction. They need no further sums, and so no privacy budget.</summary>
    public IReadOnlyDictionary<string, double> ComputeConstant(double[] sums)
    {
        Dictionary<string, double> metrics = [];
        if (Classes == 0)
        {
            if (sums[Examples] > 0 && TargetVariance(sums) is > 0 and var variance)
            {
                metrics[MetricNames.RootMeanSquaredError] = Range * Math.Sqrt(variance);
                metrics[MetricNames.R2] = 0;
            }
            return metrics;
        }

        var counts = Enumerable
            .Range(0, Classes)
            .Select(label => CountActual(sums, label))
            .Where(count => count > 0)
            .ToList();
        if (counts.Count < 2)
            return metrics;

        var total = counts.Sum();
        metrics[MetricNames.Accuracy] = counts.Max() / total;
        metrics[MetricNames.LogLoss] = counts.Sum(count => count * Math.Log(total / count)) / total;
        if (Classes == 2)
            metrics[MetricNames.RocAuc] = 0.5;
        return metrics;
    }

    public double CountActual(double[] sums, int label) =>
        Enumerable.Range(0, Classes).Sum(other => Confusion(sums, label, other));

    public double CountPredicted(double[] sums, int label) =>
        Enumerable.Range(0, Classes).Sum(other => Confusion(sums, other, label));

    public double Confusion(double[] sums, int actual, int predicted) =>
        sums[At + Outcomes + (actual * Classes) + predicted];

    /// <summary>Returns the area under the ROC curve, and the fraction of pairs of examples whose order the bins hide.</summary>
    public (double Area, double Tied) RocAuc(double[] sums, int binsPerStep)
    {
        var first = At + Outcomes + 4;
        var bins = Scoring.Bins;
        double negatives = 0,
            positives = 0,
            ordered = 0,
            tied = 0;
        for (var bin = 0; bin < bins; bin += binsPerStep)
        {
            double negative = 0,
                positive = 0;
            for (var each = bin; each < bin + binsPerStep; each++)
            {
                negative = negative + sums[first + each];
                positive = positive + sums[first + bins + each];
            }

            ordered += positive * negatives;
            tied += positive * negative;
            negatives = negatives + negative;
            positives = positives + positive;
        }

        var pairs = negatives * positives;
        return ((ordered + (tied / 2)) / pairs, tied / pairs);
    }

    private double TargetVariance(double[] sums)
    {
        // The target is scaled to a range of 2, and the error to a range of 1.
        var mean = sums[At + Outcomes + 1] / sums[Examples];
        return ((sums[At + Outcomes + 2] / sums[Examples]) - (mean * mean)) / 4;
    }

    private (double Precision, double Recall, double F1) ClassMetrics(double[] sums, int label)
    {
        var actual = CountActual(sums, label);
        var predicted = CountPredicted(sums, label);
        var hits = Confusion(sums, label, label);
        return (
            predicted == 0 ? 0 : hits / predicted,
            hits / actual,
            2 * hits / (actual + predicted)
        );
    }
}
