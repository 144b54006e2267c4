using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Compares the loss of a block of outcomes with the test score and with the recent past.</summary>
/// <remarks>
/// Each comparison is a one-sided z-test of the block's loss against a reference that is taken as exact, together with a minimum effect size,
/// because many outcomes make any rise significant. There are three findings: a sudden rise above both references, a loss that has about
/// doubled since the test, and a smaller rise with a systematic bias. A bias counts if it is at least half of the RMSE, or if the rarer class
/// is more than twice or less than half as frequent as the model expects.
/// </remarks>
/// <param name="test">The loss on held-out rows; null if it is unknown.</param>
/// <param name="recent">The median loss of the preceding blocks; null if they are too few.</param>
internal sealed class LossCheck(
    LiveTask task,
    MetricInfo metric,
    OutcomeBlock block,
    double loss,
    double error,
    double? test,
    double? recent
)
{
    /// <summary>A loss that is this many times the usual one is high.</summary>
    public const double HighFactor = 1.5;

    // Below 2, so that a doubled loss is found although both scores are noisy.
    private const double DoubledFactor = 1.8;

    // A bias is reported if it is this fraction of the true mean, and raises the loss by this factor.
    private const double MinBias = 0.25;
    private const double BiasedFactor = 1.3;

    // From this many numbers on, their errors speak for themselves, even if a few large ones dominate.
    private const int ManyOutcomes = 200;

    // Every window is tested, so a rise must be clearer than in a single comparison.
    private static readonly double Clear = LossComparison.ConfidenceOf(3);

    public bool IsHigh =>
        (test ?? recent) is { } usual && Exceeds(usual, HighFactor, LossComparison.Significant);

    public QualityFinding? Find()
    {
        if ((test ?? recent) is not { } usual)
            return null;

        // Live queries are graded by clicks, and their test score by judges, so only their own past compares.
        var isComparable = test is not null && task.Evaluator.Unit is not EvaluationUnit.Query;
        var isSudden = recent is { } past && Exceeds(Math.Max(past, usual), HighFactor, Clear);
        var hasManyNumbers = block.Sums[OutcomeSums.ActualByPredicted].Count >= ManyOutcomes;
        var isDoubled =
            isComparable
            && Exceeds(
                usual,
                DoubledFactor,
                hasManyNumbers ? LossComparison.FaceValue : LossComparison.Significant
            );
        var bias =
            (isComparable || isSudden) && Exceeds(usual, BiasedFactor, Clear)
                ? DescribeBias(usual)
                : null;
        if (!isSudden && !isDoubled && bias is null)
            return null;

        var reference = isComparable ? usual : recent!.Value;
        var text =
            Invariant(
                $"The {MetricCatalog.WordsOf(metric.Name)} is {ValueOf(loss):G3}, against {ValueOf(reference):G3} {(isComparable ? "on the test rows" : "recently")}"
            )
            + (
                isSudden && isComparable
                    ? Invariant($" and {ValueOf(recent!.Value):G3} recently.")
                    : "."
            );
        return new(
            AlertKinds.Quality,
            bias is null ? "high_loss" : "bias",
            $"{bias} {text}".Trim(),
            metric.Name,
            ValueOf(loss),
            ValueOf(reference)
        )
        {
            Effect = reference > 0 ? (loss / reference) - 1 : null,
            IsSudden = isSudden,
        };
    }

    private double ValueOf(double someLoss) => OutcomeBlock.LossOf(metric, someLoss);

    private bool Exceeds(double usual, double factor, double confidence) =>
        new LossComparison(usual - loss, error).IsWorse(confidence, (factor - 1) * usual);

    private string? DescribeBias(double usual)
    {
        if (OutcomeSums.ListClasses(block.Sums) is [var first, var second] && task.ClassCount <= 2)
        {
            var own = first.Loss.Count <= second.Loss.Count ? first : second;
            var other = own == first ? second : first;
            var observed = (double)own.Loss.Count / block.Sums.Rows;
            var expected =
                (own.Probability.Numerator + other.Loss.Count - other.Probability.Numerator)
                / block.Sums.Rows;
            return
                block.IsComplete && Math.Abs(Math.Log(observed / expected)) > Math.Log(2) && IsHigh
                ? Invariant(
                    $"The model expects '{own.Name}' in {100 * expected:0.#}% of the rows, but it occurs in {100 * observed:0.#}%."
                )
                : null;
        }

        // A quantile is meant to miss the mean.
        var numbers = block.Sums[OutcomeSums.ActualByPredicted];
        if (numbers.Count == 0 || metric.Name is MetricNames.Pinball)
            return null;

        var actual = numbers.Numerator / numbers.Count;
        var bias = (numbers.Denominator / numbers.Count) - actual;
        var direction = bias < 0 ? "low" : "high";
        var rootMeanSquare = Math.Sqrt(
            block.Sums[TaskEvaluator.SquaredError].Estimate()?.Value ?? 0
        );
        if (Math.Abs(bias) < rootMeanSquare / 2)
            return null;
        if (actual > 0 && Math.Abs(bias) >= MinBias * actual)
            return Invariant(
                $"The predictions are {100 * Math.Abs(bias) / actual:#,0}% too {direction}."
            );
        return loss >= HighFactor * usual
            ? Invariant($"The predictions are too {direction} by {Math.Abs(bias):G3} on average.")
            : null;
    }
}
