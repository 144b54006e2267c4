using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// The stored form of quality statistics. Releases up to 0.6.0 know only the counters for classes and numbers, and drop <see cref="Sums"/>
/// when they add to a window, so both are written.
/// </summary>
public sealed record StoredQuality
{
    /// <summary>The statistics; null if an earlier release wrote last.</summary>
    public MetricSums? Sums { get; init; }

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

    public IReadOnlyList<QualityBin> Calibration { get; init; } = [];

    public static StoredQuality Of(MetricSums sums)
    {
        var accuracy = sums[MetricNames.Accuracy];
        var loss = sums[MetricNames.LogLoss];
        var brier = sums[ClassificationEvaluator.Brier];
        var absolute = sums[MetricNames.MeanAbsoluteError];
        var squared = sums[TaskEvaluator.SquaredError];
        var bins = ClassificationEvaluator
            .Bins.Select(name => sums[name])
            .Select(bin => new QualityBin
            {
                Count = bin.Count,
                Correct = (long)bin.Numerator,
                Confidence = bin.Denominator,
            });
        return new StoredQuality
        {
            Sums = sums.ToHistogram(),
            Count = accuracy.Count + (long)absolute.Denominator,
            Classes = accuracy.Count,
            Correct = (long)accuracy.Numerator,
            Scored = loss.Count,
            Unmatched = sums[ClassificationEvaluator.Unmatched].Count,
            LogLoss = loss.Numerator,
            LogLossSquares = SumSquares(loss),
            Brier = brier.Numerator,
            BrierSquares = SumSquares(brier),
            Absolute = absolute.Numerator,
            Squares = squared.Numerator,
            FourthPowers = SumSquares(squared),
            AbsoluteDeviations = absolute.NumeratorDeviations,
            SquareDeviations = squared.NumeratorDeviations,
            Calibration = loss.Count == 0 ? [] : [.. bins],
        };
    }

    public MetricSums ToSums()
    {
        if (Sums is not null)
            return Sums;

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

    private static double SumSquares(RatioSums mean) =>
        mean.Count == 0
            ? 0
            : mean.NumeratorDeviations + (mean.Numerator * (mean.Numerator / mean.Count));
}
