using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Finds quantile outputs whose coverage of the held-out rows is far from their level.</summary>
public static class CoverageCheck
{
    private const double StandardErrors = 3;
    private const double MinTolerance = 0.02;
    private const double MaxTolerance = 0.1;

    private static readonly string[] HeldOutSplits = ["test", "cross_validation", "validation"];

    /// <summary>Returns a warning for each such output.</summary>
    public static IEnumerable<TrainingWarning> Warnings(
        ModelPlan model,
        IReadOnlyList<Evaluation> evaluations
    )
    {
        var heldOut = HeldOutSplits
            .SelectMany(split => evaluations.Where(each => each.Split == split))
            .FirstOrDefault();
        foreach (var head in model.Heads)
        {
            var metric = MetricNames.Prefix(head.Name, model.Heads.Count) + MetricNames.Covered;
            if (
                head.Share is { } level
                && heldOut is not null
                && heldOut.Metrics.TryGetValue(metric, out var covered)
                && IsFarOff(covered, level, heldOut.Examples)
            )
                yield return new TrainingWarning
                {
                    Code = TrainingWarningCodes.Coverage,
                    Column = head.Column,
                    Message =
                        $"'{head.Name}' is the {100 * level:0.#}% quantile, but {100 * covered:0.#}% of the {heldOut.Examples:N0} {heldOut.Split} rows lie at or below it. The target may have shifted or have many equal values, or the model may overfit. For a time series, use 'type: forecast'.",
                };
        }
    }

    /// <summary>Returns whether a coverage differs from its level by more than sampling noise, and by enough to matter.</summary>
    internal static bool IsFarOff(double covered, double level, long rows) =>
        Math.Abs(covered - level)
        > Math.Max(
            Math.Clamp(Math.Min(level, 1 - level) / 2, MinTolerance, MaxTolerance),
            StandardErrors * Math.Sqrt(level * (1 - level) / rows)
        );
}
