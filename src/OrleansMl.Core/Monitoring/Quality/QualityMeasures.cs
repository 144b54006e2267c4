using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Presents an evaluator's metrics with 95% confidence intervals, and under the names that policies use.</summary>
public static class QualityMeasures
{
    private const double Z = 1.959963984540054;

    private static readonly Dictionary<WatchMeasure, string> Names = new()
    {
        [WatchMeasure.Accuracy] = MetricNames.Accuracy,
        [WatchMeasure.LogLoss] = MetricNames.LogLoss,
        [WatchMeasure.Brier] = ClassificationEvaluator.Brier,
        [WatchMeasure.CalibrationError] = ClassificationEvaluator.CalibrationError,
        [WatchMeasure.MeanAbsoluteError] = MetricNames.MeanAbsoluteError,
        [WatchMeasure.RootMeanSquareError] = MetricNames.RootMeanSquaredError,
    };

    /// <summary>Checks whether a measure is a model-wide quality metric computed from ground truth.</summary>
    public static bool IsQuality(WatchMeasure measure) => Names.ContainsKey(measure);

    /// <summary>Returns the name of a quality measure's metric.</summary>
    public static string NameOf(WatchMeasure measure) => Names[measure];

    public static MetricSums Sum(IEnumerable<MetricSums> parts)
    {
        var sums = new MetricSums();
        foreach (var part in parts)
            sums.Add(part);
        return sums;
    }

    /// <summary>Lists the metrics that live predictions can have, the primary one first. Those of a training loss are not among them.</summary>
    public static IEnumerable<string> NamesOf(TaskEvaluator evaluator) =>
        evaluator
            .ListMetrics()
            .Except([MetricNames.Loss, MetricNames.PoissonDeviance, MetricNames.TweedieDeviance])
            .Where(name =>
                evaluator.Primary.Name is MetricNames.Pinball
                || name is not (MetricNames.Pinball or MetricNames.Covered)
            )
            .OrderBy(name => name != evaluator.Primary.Name);

    /// <summary>Returns the metrics that the sums define, followed by those of single forecast steps.</summary>
    public static IReadOnlyList<LiveMetric> Of(
        TaskEvaluator evaluator,
        MetricSums sums,
        bool withSteps = false
    )
    {
        var steps = sums
            .Ratios.Keys.Where(name => withSteps && QualityText.IsOfStep(name))
            .OrderBy(QualityText.ParseStep);
        return
        [
            .. NamesOf(evaluator)
                .Concat(steps)
                .Select(name => Find(evaluator, sums, name))
                .OfType<LiveMetric>(),
        ];
    }

    /// <summary>Returns those of the metrics that have a <see cref="WatchMeasure"/>.</summary>
    public static IReadOnlyList<QualityMetric> ToMeasures(IReadOnlyList<LiveMetric> metrics) =>
        [
            .. Names.Join(
                metrics,
                pair => pair.Value,
                metric => metric.Name,
                (pair, metric) =>
                    new QualityMetric
                    {
                        Measure = pair.Key,
                        Value = metric.Value,
                        Low = metric.Low,
                        High = metric.High,
                    }
            ),
        ];

    /// <summary>Returns a version's quality for an experiment.</summary>
    public static ArmQuality OfArm(TaskEvaluator evaluator, MetricSums sums, string name)
    {
        var sample = evaluator.Estimate(sums, name)
            is { Variance: { } variance, Units: var units, Value: var value }
            ? new SampleSummary(
                units,
                value * units,
                Math.Max(variance, VarianceByRequest(evaluator, sums, name)) * units * (units - 1)
            )
            : default;
        return new ArmQuality(
            sums.Rows,
            Find(evaluator, sums, name),
            IsLowerBetter(name) == true,
            sample
        );
    }

    /// <summary>Returns whether the better version has the lower value; null if the best value lies in between, as for the bias.</summary>
    public static bool? IsLowerBetter(string name)
    {
        var metric = QualityText.ParseStep(name)?.Metric ?? name;
        return MetricCatalog.Named(metric)?.Target switch
        {
            MetricTarget.Nominal => null,
            MetricTarget.Minimum => true,
            _ => metric
                is ClassificationEvaluator.Brier
                    or ClassificationEvaluator.CalibrationError,
        };
    }

    /// <summary>Returns the variance that treats each request of a canary's step as one unit; 0 if they are too few.</summary>
    private static double VarianceByRequest(TaskEvaluator evaluator, MetricSums sums, string name)
    {
        const int MinRequests = 10;
        var requests = new MetricSums
        {
            Ratios = sums
                .Ratios.Where(ratio =>
                    ratio.Key.StartsWith(StepSums.ByRequest, StringComparison.Ordinal)
                )
                .ToDictionary(
                    ratio => ratio.Key[StepSums.ByRequest.Length..],
                    ratio => ratio.Value
                ),
        };
        return
            evaluator.Estimate(requests, name) is { Units: >= MinRequests, Variance: { } variance }
            ? variance
            : 0;
    }

    private static LiveMetric? Find(TaskEvaluator evaluator, MetricSums sums, string name)
    {
        if (evaluator.Estimate(sums, name) is not { } estimate)
            return null;

        var metric = new LiveMetric { Name = name, Value = estimate.Value };
        if (name is MetricNames.Accuracy or MetricNames.Precision or MetricNames.Recall)
        {
            var interval = WilsonInterval.Of(estimate.Value, estimate.Units);
            return metric with { Low = interval.Low, High = interval.High };
        }
        if (
            name is MetricNames.RootMeanSquaredError
            && Find(evaluator, sums, TaskEvaluator.SquaredError) is { Low: { } low, High: { } high }
        )
            return metric with { Low = Math.Sqrt(low), High = Math.Sqrt(high) };

        // Means over rows use the normal approximation. Queries and series can be few, so they use Student's t.
        var margin =
            evaluator.Unit is EvaluationUnit.Row && sums[name].Count > 0
                ? Z * Math.Sqrt((estimate.Variance ?? 0) * (estimate.Units - 1) / estimate.Units)
                : estimate.Margin();
        if (margin is not { } half)
            return metric;

        var max =
            name is ClassificationEvaluator.Brier
                ? double.PositiveInfinity
                : MetricCatalog.RangeOf(name).Max;
        var min = MetricCatalog.Named(name) is { Scale: MetricScale.Difference }
            ? double.NegativeInfinity
            : 0;
        return metric with
        {
            Low = Math.Max(min, estimate.Value - half),
            High = Math.Min(max, estimate.Value + half),
        };
    }
}
