using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Storage.Upgrades;

/// <summary>The quality statistics of releases up to 0.6.0, which had fixed counters for classes and numbers.</summary>
internal sealed record QualityCounters
{
    public long Count { get; init; }

    /// <summary>The outcomes that are classes.</summary>
    public long Classes { get; init; }

    public long Correct { get; init; }

    /// <summary>The classes that were predicted with probabilities.</summary>
    public long Scored { get; init; }

    public long Unmatched { get; init; }

    public double LogLoss { get; init; }

    public double LogLossSquares { get; init; }

    public double Brier { get; init; }

    public double BrierSquares { get; init; }

    public double Absolute { get; init; }

    public double Squares { get; init; }

    public double FourthPowers { get; init; }

    public double? AbsoluteDeviations { get; init; }

    public double? SquareDeviations { get; init; }

    public IReadOnlyList<Bin> Calibration { get; init; } = [];

    public MetricSums ToSums()
    {
        var sums = new MetricSums { Rows = Count };
        SetMean(MetricNames.Accuracy, SampleSummary.OfSums(Classes, Correct, Correct));
        SetMean(MetricNames.LogLoss, SampleSummary.OfSums(Scored, LogLoss, LogLossSquares));
        SetMean(ClassificationEvaluator.Brier, SampleSummary.OfSums(Scored, Brier, BrierSquares));
        SetMean(ClassificationEvaluator.Unmatched, new SampleSummary(Unmatched, Unmatched, 0));
        SetMean(
            MetricNames.MeanAbsoluteError,
            SampleSummary.OfSums(Count - Classes, Absolute, Squares, AbsoluteDeviations)
        );
        SetMean(
            TaskEvaluator.SquaredError,
            SampleSummary.OfSums(Count - Classes, Squares, FourthPowers, SquareDeviations)
        );
        foreach (var (name, bin) in ClassificationEvaluator.Bins.Zip(Calibration))
            sums.Ratios[name] = new RatioSums(bin.Count, bin.Correct, bin.Confidence);
        return sums;

        void SetMean(string name, SampleSummary sample)
        {
            if (sample.Count > 0)
                sums.Ratios[name] = new RatioSums(
                    sample.Count,
                    sample.Sum,
                    sample.Count,
                    sample.SquaredDeviations
                );
        }
    }

    /// <param name="Count">The predictions with similar confidence.</param>
    /// <param name="Confidence">The sum of their probabilities.</param>
    /// <param name="Correct">How many of them were correct.</param>
    internal sealed record Bin(long Count, double Confidence, long Correct);
}
