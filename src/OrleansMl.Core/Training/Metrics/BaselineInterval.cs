using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Tests whether a model is significantly better than its baseline. The test is paired, so only rows on which they differ count.</summary>
internal static class BaselineInterval
{
    /// <summary>The standard errors that a gain must exceed for one-sided significance at 5%.</summary>
    public const double CriticalZ = 1.645;

    /// <summary>Compares a classifier with its baseline, by the metric that suits its classes and its training.</summary>
    /// <param name="confusion">The model's predictions.</param>
    /// <param name="baseline">The baseline.</param>
    /// <param name="rocAuc">The model's ROC AUC, if it has one.</param>
    /// <param name="head">The output's plan, if it is known.</param>
    /// <param name="hasThreshold">Whether a decision threshold replaces the most probable class.</param>
    public static (string Metric, bool IsBetter) Compare(
        ConfusionMatrix confusion,
        OutputBaseline baseline,
        double? rocAuc,
        HeadPlan? head,
        bool hasThreshold
    )
    {
        var isRanked =
            hasThreshold
            || head?.Tag is not null
            || ClassImbalance.MisleadsAccuracy(baseline.ClassRows);
        if (isRanked && rocAuc is { } area)
            return (MetricNames.RocAuc, RanksBetter(area, confusion));

        // Class weights trade accuracy for recall on purpose.
        if (head is { ClassWeights.Count: > 0 })
            return (MetricNames.MacroRecall, IsBetter(confusion));

        var mostFrequent = baseline.MostFrequent;
        var right = Enumerable.Range(0, confusion.Classes).Sum(c => confusion[c, c]);
        return (
            MetricNames.Accuracy,
            IsBetter(
                right - confusion[mostFrequent, mostFrequent],
                confusion.Actual(mostFrequent) - confusion[mostFrequent, mostFrequent]
            )
        );
    }

    /// <summary>Applies McNemar's test to the rows that only one of the two predicted correctly.</summary>
    public static bool IsBetter(long onlyModel, long onlyBaseline)
    {
        var differing = onlyModel + onlyBaseline;
        if (differing > 50)
            return (onlyModel - onlyBaseline - 1) / Math.Sqrt(differing) > CriticalZ;
        // Exact binomial test for small counts.
        var chance = 0.0;
        var term = Math.Pow(0.5, differing);
        for (var k = 0L; k <= onlyBaseline; k++)
        {
            chance += term;
            term *= (double)(differing - k) / (k + 1);
        }
        return chance <= 0.05;
    }

    /// <summary>Tests mean per-class recall against 1 / classes, for models trained with balanced class weights.</summary>
    public static bool IsBetter(ConfusionMatrix confusion)
    {
        var gain = 0.0;
        var variance = 0.0;
        var classes = 0;
        for (var c = 0; c < confusion.Classes; c++)
        {
            var rows = confusion.Actual(c);
            if (rows == 0)
                continue;
            var recall = confusion.Recall(c);
            gain += recall;
            // Add-one smoothing, so that a recall of 0 or 1 still has variance.
            var soft = ((recall * rows) + 1) / (rows + 2);
            variance += soft * (1 - soft) / rows;
            classes++;
        }
        return classes > 1 && gain - 1 > CriticalZ * Math.Sqrt(variance);
    }

    /// <summary>Tests ROC AUC against 0.5 with the variance of a random ranking (the Mann-Whitney test).</summary>
    public static bool RanksBetter(double rocAuc, ConfusionMatrix confusion)
    {
        // The areas of several classes are correlated; the mean of their deviations is an upper bound.
        var rows = (double)confusion.Total;
        var deviation = Enumerable
            .Range(0, confusion.Classes)
            .Select(confusion.Actual)
            .Where(positives => positives > 0)
            .Average(positives => Math.Sqrt((rows + 1) / (12 * (rows - positives) * positives)));
        return rocAuc - 0.5 > CriticalZ * deviation;
    }
}
