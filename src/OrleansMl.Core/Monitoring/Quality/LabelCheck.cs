using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Recognizes ground truth that no plausible model would be so wrong about.</summary>
/// <remarks>
/// A stale model predicts little, but it is not anticorrelated with the truth, and not off by a constant factor. Two classes count as inverted
/// if Tjur's coefficient of discrimination, the difference between their mean predicted probabilities, is 3.5 standard errors below 0, or if
/// the ROC AUC is that far below 0.5. Numbers must first be significantly correlated with the predictions. They are then inverted if the
/// correlation is negative and the means have opposite signs, and rescaled if both their root mean square and their regression slope on the
/// predictions show the factor.
/// </remarks>
internal static class LabelCheck
{
    private const double MinEvidence = 3.5;
    private const double MinUnmatched = 0.1;
    private const double MinFactor = 2.5;
    private const double MinCorrelation = 0.2;
    private const int MinClassRows = 5;

    /// <summary>Returns the fault of a block's labels as a cause and a sentence, or null.</summary>
    /// <param name="isLossHigh">Whether the block's loss is well above the usual.</param>
    public static (string Cause, string Message)? Find(
        LiveTask task,
        OutcomeBlock block,
        bool isLossHigh
    )
    {
        var sums = block.Sums;
        var unmatched = (double)sums[ClassificationEvaluator.Unmatched].Count / sums.Rows;
        if (unmatched >= MinUnmatched)
            return (
                "unknown_labels",
                Invariant(
                    $"{100 * unmatched:0}% of the reported labels match no class of the model: were they renamed?"
                )
            );
        if (AreClassesInverted(task, block, isLossHigh) || IsRankingInverted(task, sums))
            return (
                "inverted_labels",
                "The labels look inverted: the model gives the reported class less weight than the other one."
            );

        // The loss leaves implausible labels out, so it cannot show them.
        var implausible = (double)sums[RegressionEvaluator.Implausible].Count / sums.Rows;
        if (implausible < MinUnmatched)
            return FindChangedNumbers(sums, isLossHigh);
        return FindChangedNumbers(sums, isLossHigh: true)
            ?? (
                "implausible_labels",
                Invariant(
                    $"{100 * implausible:0}% of the reported numbers are placeholders, or lie far outside the training labels. The metrics leave them out."
                )
            );
    }

    private static (string Cause, string Message)? FindChangedNumbers(
        MetricSums sums,
        bool isLossHigh
    )
    {
        var numbers = sums[OutcomeSums.ActualByPredicted];
        var correlation =
            numbers.CrossDeviations
            / Math.Sqrt(numbers.NumeratorDeviations * numbers.DenominatorDeviations);
        var factor = Math.Sqrt(
            SumSquares(numbers.Numerator, numbers.NumeratorDeviations)
                / SumSquares(numbers.Denominator, numbers.DenominatorDeviations)
        );
        if (
            !isLossHigh
            || !(
                Math.Abs(correlation)
                > Math.Max(MinCorrelation, MinEvidence / Math.Sqrt(numbers.Count))
            )
        )
            return null;
        if (correlation < 0)
            return numbers.Numerator * numbers.Denominator < 0
                ? (
                    "inverted_labels",
                    "The labels look inverted: they have the opposite sign of the predictions."
                )
                : null;

        // A shift or more noise also changes the size of the labels, but leaves their slope on the predictions near 1.
        var slope = numbers.CrossDeviations / numbers.DenominatorDeviations;
        if (factor is > 1 / MinFactor and < MinFactor || Math.Log(slope, factor) < 0.5)
            return null;

        var size =
            factor > 1 ? Invariant($"{factor:#,0.#} times") : Invariant($"1/{1 / factor:#,0.#} of");
        return (
            "rescaled_labels",
            $"The labels look rescaled: they follow the predictions, but are about {size} them. Did their unit change?"
        );

        double SumSquares(double sum, double deviations) =>
            deviations + (sum * (sum / numbers.Count));
    }

    /// <summary>Returns the finding for outcomes that have had only one class for too long.</summary>
    public static QualityFinding OnlyOneClass(string label, double fraction) =>
        new(
            AlertKinds.Labels,
            "one_class",
            Invariant(
                $"{100 * fraction:0.#}% of the predicted rows have an outcome, all of the class '{label}', so the model's quality is unknown. Report the other classes too."
            ),
            MetricNames.Accuracy,
            fraction,
            1
        );

    // Any useful model gives each of two classes more weight in its own rows. That holds however the rows were selected by class.
    private static bool AreClassesInverted(LiveTask task, OutcomeBlock block, bool isLossHigh)
    {
        if (
            task.ClassCount > 2
            || OutcomeSums.ListClasses(block.Sums) is not [var first, var second]
            || Math.Min(first.Loss.Count, second.Loss.Count) < MinClassRows
        )
            return false;

        var one = first.Probability.Estimate()!.Value;
        var other = second.Probability.Estimate()!.Value;
        var evidence =
            (1 - one.Value - other.Value) / Math.Sqrt((one.Variance + other.Variance)!.Value);

        // A weak model shows little, but a rare class that has become the common one does.
        var hasFlipped =
            block.IsComplete
            && task.ClassFractions.TryGetValue(first.Name, out var usual)
            && Math.Abs(((double)first.Loss.Count / block.Sums.Rows) - (1 - usual))
                < Math.Abs(1 - (2 * usual)) / 4;
        return evidence > (hasFlipped && isLossHigh ? 0 : MinEvidence);
    }

    private static bool IsRankingInverted(LiveTask task, MetricSums sums) =>
        sums.Scores.Count > 0
        && task.Evaluator.Estimate(sums, MetricNames.RocAuc) is { Variance: { } variance } area
        && 0.5 - area.Value > MinEvidence * Math.Sqrt(variance);
}
