using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Selects the metrics shown in lists of runs and versions.</summary>
internal static class SummaryMetrics
{
    private const int MaxMetrics = 16;

    /// <summary>Returns the metrics of the first available split: independent, test, validation, cross-validation or train.</summary>
    public static (string? Split, IReadOnlyDictionary<string, double> Metrics) Of(
        IReadOnlyList<Evaluation> evaluations
    )
    {
        foreach (
            var split in (ReadOnlySpan<string>)
                [IndependentScores.Split, "test", "validation", "cross_validation", "train"]
        )
        {
            foreach (var evaluation in evaluations)
            {
                if (
                    evaluation.Split == split
                    && evaluation is not { Split: IndependentScores.Split, Examples: 0 }
                )
                    return (
                        split,
                        evaluation
                            .Metrics.OrderBy(metric => metric.Key, StringComparer.Ordinal)
                            .Take(MaxMetrics)
                            .ToDictionary()
                    );
            }
        }
        return (null, new Dictionary<string, double>());
    }
}
