using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Retraining.Core.Reporting;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Scores the predictions of a replay against the table's labels.</summary>
internal sealed class ReplayScorer(RetrainedTask task)
{
    public DecisionCosts Costs { get; } = new(task);

    public string Metric =>
        task.IsClassifier ? MetricNames.LogLoss : MetricNames.RootMeanSquaredError;

    /// <summary>Whether labels and predictions have a mean.</summary>
    public bool HasMeans => !task.IsClassifier || Costs.Positive is not null;

    /// <summary>Returns the metric of a mean of <see cref="RowScore.Loss"/>.</summary>
    public double Pool(double mean) => task.IsClassifier ? mean : Math.Sqrt(mean);

    /// <summary>Returns a label as a number, which is 1 for the positive class and 0 for any other.</summary>
    public double ToNumber(PredictedValue served, GroundTruth truth) =>
        task.IsClassifier
            ? Convert.ToDouble(Costs.IsPositive(served, truth.AsText()))
            : truth.AsNumber() ?? double.NaN;

    /// <param name="truth">Null for a row without a label, which gets no loss.</param>
    public RowScore Score(PredictedValue value, GroundTruth? truth)
    {
        if (!task.IsClassifier)
            return new(
                value.Number ?? double.NaN,
                Math.Pow((value.Number - truth?.AsNumber()) ?? double.NaN, 2),
                0
            );

        var probability = truth?.AsText() is { } label
            ? DecisionCosts.ProbabilityOf(value, label)
            : double.NaN;
        return new(
            Costs.Positive is null
                ? probability
                : DecisionCosts.ProbabilityOf(value, Costs.Positive),
            ClassificationEvaluator.LogLossOf(probability),
            Costs.Of(value, truth?.AsText())
        );
    }

    /// <param name="Prediction">The number, the probability of the positive class of two, or else that of the row's label.</param>
    /// <param name="Loss">The squared error or the log loss; NaN without a label.</param>
    internal readonly record struct RowScore(double Prediction, double Loss, double Cost);
}
