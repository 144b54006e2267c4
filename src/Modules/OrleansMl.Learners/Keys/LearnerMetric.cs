using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Learners.Keys;

/// <summary>The primary metric of a learner's task, as a loss per event that can be summed.</summary>
internal sealed class LearnerMetric
{
    private static readonly LearnerMetric Regression = new(
        new RegressionEvaluator(),
        TaskEvaluator.SquaredError
    );
    private static readonly LearnerMetric Binary = new(
        new ClassificationEvaluator(),
        MetricNames.LogLoss
    );

    private readonly string _ratio;

    private LearnerMetric(TaskEvaluator evaluator, string ratio)
    {
        Evaluator = evaluator;
        _ratio = ratio;
    }

    public TaskEvaluator Evaluator { get; }

    public string Name => Evaluator.Primary.Name;

    public static LearnerMetric Of(bool isBinary) => isBinary ? Binary : Regression;

    /// <param name="actual">The true number, or 1 for the positive class.</param>
    /// <param name="predicted">The number, or the probability of the positive class.</param>
    public double LossOf(double actual, double predicted) =>
        this == Binary
            ? ClassificationEvaluator.LogLossOf(actual > 0 ? predicted : 1 - predicted)
            : (predicted - actual) * (predicted - actual);

    /// <summary>Computes the metric from summed losses; NaN without events.</summary>
    public double Compute(double losses, long events)
    {
        var sums = new MetricSums();
        sums.Add(_ratio, losses, events);
        return Evaluator.Estimate(sums, Name)?.Value ?? double.NaN;
    }
}
