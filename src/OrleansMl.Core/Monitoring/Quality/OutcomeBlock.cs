using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Consecutive windows of a version's predictions that together have enough outcomes to be judged.</summary>
/// <remarks>
/// Outcomes often arrive by class: a fraud is reported sooner than its absence. While a block is incomplete, its log loss is therefore also
/// estimated by post-stratification, which weights each class's mean loss by its usual frequency. The lower of the two estimates counts, so a
/// delay alone raises no alert.
/// </remarks>
internal sealed record OutcomeBlock(DateTimeOffset From, DateTimeOffset To, MetricSums Sums)
{
    private const int MinOutcomes = 50;

    // With fewer outcomes, those that have arrived may not be typical.
    private const double CompleteFraction = 0.9;
    private const int MinExpectedRows = 5;

    public double OutcomeFraction => (double)Sums.Rows / OutcomeSums.CountPredictions(Sums);

    public bool IsComplete => OutcomeFraction >= CompleteFraction;

    /// <summary>Returns whether its outcomes are only the early ones. A few missing ones can be most of a rare class, so all are needed.</summary>
    /// <param name="matureBefore">Null if delays are unknown.</param>
    public bool IsYoung(DateTimeOffset? matureBefore) => To > matureBefore && OutcomeFraction < 1;

    /// <summary>Groups windows, oldest first. The newest are left out while their outcomes are too few.</summary>
    public static IEnumerable<OutcomeBlock> Of(IEnumerable<QualityWindow> windows)
    {
        var sums = new MetricSums();
        long? first = null;
        foreach (var window in windows.Where(window => window.Tally.Rows > 0))
        {
            first ??= window.Begin;
            sums.Add(window.Tally);
            if (sums.Rows < MinOutcomes)
                continue;

            yield return new(
                DateTimeOffset.FromUnixTimeSeconds(first.Value),
                DateTimeOffset.FromUnixTimeSeconds(window.Begin + window.Seconds),
                sums
            );
            sums = new MetricSums();
            first = null;
        }
    }

    public static double LossOf(MetricInfo metric, double value) =>
        metric.IsLowerBetter ? value : 1 - value;

    /// <summary>Returns the loss with its standard error; null if the outcomes do not define it, or if a class has yet to arrive.</summary>
    /// <param name="classes">The usual fraction of each class.</param>
    public (double Loss, double Error)? Measure(
        TaskEvaluator evaluator,
        MetricInfo metric,
        IReadOnlyDictionary<string, double> classes
    )
    {
        if (evaluator.Estimate(Sums, metric.Name) is not { Variance: { } variance } estimate)
            return null;

        var loss = LossOf(metric, estimate.Value);
        var own = OutcomeSums.ListClasses(Sums);
        if (IsComplete || own.Count == 0 || metric.Name is not MetricNames.LogLoss)
            return (loss, Math.Sqrt(variance));
        if (
            own.Count == 1
            || classes.Any(each =>
                each.Value * Sums.Rows >= MinExpectedRows
                && !own.Exists(other => other.Name == each.Key)
            )
        )
            return null;

        // Weighting each class as usual undoes a selection by class.
        var weight = own.Sum(each => classes.GetValueOrDefault(each.Name));
        var weighted =
            own.Sum(each =>
                classes.GetValueOrDefault(each.Name) * each.Loss.Numerator / each.Loss.Count
            ) / weight;
        return (weighted < loss ? weighted : loss, Math.Sqrt(variance));
    }
}
