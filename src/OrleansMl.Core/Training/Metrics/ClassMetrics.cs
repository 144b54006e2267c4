using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a classifier: the part that binary and category outputs share. Not thread-safe.</summary>
public abstract class ClassMetrics : OutputMetrics
{
    private double _logLoss;

    private protected ClassMetrics(int classes, long maxScores)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(classes, 2);
        Confusion = new ConfusionMatrix(classes);
        Predictions = new ClassPredictions(classes, maxScores);
    }

    public ConfusionMatrix Confusion { get; private set; }

    /// <summary>The index of the positive class when there are two classes.</summary>
    public int Positive
    {
        get => Predictions.Positive;
        init => Predictions.Positive = value;
    }

    /// <summary>The positive class is predicted above this probability; null: the model's own prediction counts.</summary>
    public float? Threshold { get; private set; }

    internal ClassPredictions Predictions { get; }

    private protected override IPredictedRows Rows => Predictions;

    /// <summary>Sets the decision threshold of two classes, also for the rows that were already added.</summary>
    public void SetThreshold(float threshold)
    {
        Threshold = threshold;
        Confusion = Predictions.Decide(threshold) ?? Confusion;
    }

    /// <inheritdoc/>
    public override IReadOnlyDictionary<string, double> Compute()
    {
        if (Confusion.Total == 0)
            return new Dictionary<string, double>();

        var metrics = Named(Confusion, _logLoss);
        Predictions.AddAreasTo(metrics);
        return metrics;
    }

    /// <summary>Computes the same metrics for a baseline on the same rows.</summary>
    public IReadOnlyDictionary<string, double> Compute(OutputBaseline baseline)
    {
        ArgumentNullException.ThrowIfNull(baseline);
        if (Confusion.Total == 0)
            return new Dictionary<string, double>();

        var present = Enumerable
            .Range(0, Confusion.Classes)
            .Where(c => Confusion.Actual(c) > 0)
            .ToList();
        var metrics = Named(
            Confusion.ForConstantPrediction(baseline.MostFrequent),
            present.Sum(c =>
                Confusion.Actual(c) * ClassificationEvaluator.LogLossOf(baseline.ShareOf(c))
            )
        );
        if (present.Count < 2)
            return metrics;

        // A constant ranks no row above another, so its precision is the frequency of the class.
        metrics[MetricNames.RocAuc] = 0.5;
        metrics[MetricNames.PrAuc] =
            Confusion.Classes == 2
                ? (double)Confusion.Actual(Positive) / Confusion.Total
                : 1.0 / present.Count;
        return metrics;
    }

    /// <summary>Adds one row.</summary>
    /// <param name="scores">The positive class's probability of two classes; otherwise one per class.</param>
    /// <param name="target">The true class.</param>
    /// <param name="predicted">The class that is predicted without a threshold.</param>
    /// <param name="probability">The probability of the true class.</param>
    private protected void Add(
        ReadOnlySpan<float> scores,
        int target,
        int predicted,
        double probability
    )
    {
        if (Threshold is { } threshold)
            predicted = scores[0] > threshold ? Positive : 1 - Positive;

        var logLoss = ClassificationEvaluator.LogLossOf(probability);
        Confusion.Add(target, predicted);
        Predictions.Add(scores, target, predicted, logLoss);
        _logLoss += logLoss;
    }

    /// <summary>Adds the metrics that only one kind of output has.</summary>
    private protected virtual void AddOwn(
        Dictionary<string, double> metrics,
        ConfusionMatrix confusion
    ) { }

    private Dictionary<string, double> Named(ConfusionMatrix confusion, double logLossSum)
    {
        var metrics = new Dictionary<string, double>
        {
            [MetricNames.Accuracy] = confusion.Accuracy(),
            [MetricNames.MacroF1] = confusion.MacroF1(),
        };
        if (confusion.Classes == 2)
        {
            metrics[MetricNames.F1] = confusion.F1(Positive);
            metrics[MetricNames.Precision] = confusion.Precision(Positive);
            metrics[MetricNames.Recall] = confusion.Recall(Positive);
        }
        AddOwn(metrics, confusion);
        metrics[MetricNames.LogLoss] = logLossSum / confusion.Total;
        return metrics;
    }
}
