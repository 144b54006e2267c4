using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Builds quality reports from outcome windows, by version and by the reference that callers used.</summary>
public static class QualityReports
{
    /// <summary>Builds the reports for versions, newest first, followed by those for aliases.</summary>
    /// <param name="windows">Windows of one length.</param>
    /// <param name="aliases">The model's aliases.</param>
    public static IReadOnlyList<WatchedQuality> Of(
        IReadOnlyList<QualityWindow> windows,
        IReadOnlyDictionary<int, TaskEvaluator> evaluators,
        IReadOnlyDictionary<string, int> aliases
    )
    {
        ArgumentNullException.ThrowIfNull(windows);
        ArgumentNullException.ThrowIfNull(aliases);
        return
        [
            .. windows
                .GroupBy(window => window.Version)
                .OrderByDescending(group => group.Key)
                .Select(group =>
                    Report([.. group], evaluators) with
                    {
                        Version = group.Key,
                        Aliases =
                        [
                            .. aliases
                                .Where(a => a.Value == group.Key)
                                .Select(a => a.Key)
                                .Order(StringComparer.Ordinal),
                        ],
                    }
                ),
            .. windows
                .GroupBy(window => window.Reference)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => Report([.. group], evaluators) with { Reference = group.Key }),
        ];
    }

    private static WatchedQuality Report(
        List<QualityWindow> windows,
        IReadOnlyDictionary<int, TaskEvaluator> evaluators
    )
    {
        // An alias can move to a version with another task.
        var evaluator = evaluators[
            windows.MaxBy(window => (window.Begin, window.Version))!.Version
        ];
        return new WatchedQuality
        {
            Total = Summarize(windows, evaluator, withSteps: true),
            Windows =
            [
                .. windows
                    .GroupBy(window => window.Begin)
                    .OrderByDescending(same => same.Key)
                    .Select(same => Summarize([.. same], evaluator, withSteps: false)),
            ],
        };
    }

    private static QualityReport Summarize(
        List<QualityWindow> windows,
        TaskEvaluator evaluator,
        bool withSteps
    )
    {
        var sums = QualityMeasures.Sum(windows.Select(window => window.Tally));
        var metrics = QualityMeasures.Of(evaluator, sums, withSteps);
        return new QualityReport
        {
            From = DateTimeOffset.FromUnixTimeSeconds(windows.Min(window => window.Begin)),
            To = DateTimeOffset.FromUnixTimeSeconds(
                windows.Max(window => window.Begin + window.Seconds)
            ),
            Outcomes = sums.Rows,
            UnmatchedLabels = sums[ClassificationEvaluator.Unmatched].Count,
            Metrics = QualityMeasures.ToMeasures(metrics),
            TaskMetrics = metrics,
        };
    }
}
