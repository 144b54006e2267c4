using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Widens a classifier's bootstrap intervals to Wilson's, because a bootstrap never draws an error that did not occur.</summary>
internal sealed class ProportionIntervals(
    MeasuredSums sums,
    MeasuredModel model,
    double designEffect
)
{
    private int Positive => model.Scoring.Positive;

    public ConfidenceInterval Widen(string metric, double value, ConfidenceInterval bootstrap)
    {
        var other = metric switch
        {
            MetricNames.Accuracy => Wilson(value, sums.Examples),
            MetricNames.Precision => Wilson(value, Predicted(Positive)),
            MetricNames.Recall => Wilson(value, Actual(Positive)),
            MetricNames.F1 => OfF1(value),
            MetricNames.RocAuc => OfExtremes(value, Math.Min(Actual(0), Actual(1))),
            MetricNames.MacroF1 => OfExtremes(value, CountForMacroAverage()),
            _ => bootstrap,
        };
        return new()
        {
            Low = Math.Min(bootstrap.Low, other.Low),
            High = Math.Max(bootstrap.High, other.High),
        };
    }

    private double Actual(int label) => model.CountActual(sums.Values, label);

    private double Predicted(int label) => model.CountPredicted(sums.Values, label);

    private ConfidenceInterval Wilson(double proportion, double count) =>
        count > 0
            ? WilsonInterval.Of(proportion, count / designEffect)
            : new() { Low = 0, High = 1 };

    /// <summary>F1 increases with the Jaccard index, which is a proportion of the examples that are positive or predicted so.</summary>
    private ConfidenceInterval OfF1(double f1)
    {
        var hits = model.Confusion(sums.Values, Positive, Positive);
        var jaccard = Wilson(f1 / (2 - f1), Actual(Positive) + Predicted(Positive) - hits);
        return new() { Low = ToF1(jaccard.Low), High = ToF1(jaccard.High) };

        static double ToF1(double index) => 2 * index / (1 + index);
    }

    /// <summary>For a mean of proportions, no bound may be closer to 0 or 1 than that of a score of exactly 0 or 1.</summary>
    private ConfidenceInterval OfExtremes(double value, double count) =>
        new()
        {
            Low = Math.Min(value, Wilson(1, count).Low),
            High = Math.Max(value, Wilson(0, count).High),
        };

    /// <summary>Returns the number of examples whose proportion is as certain as the mean of the classes' proportions.</summary>
    private double CountForMacroAverage()
    {
        var counts = Enumerable
            .Range(0, model.Classes)
            .Select(Actual)
            .Where(count => count >= 1)
            .ToList();
        return counts.Count == 0 ? 0 : counts.Count * counts.Count / counts.Sum(count => 1 / count);
    }
}
