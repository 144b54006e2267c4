using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;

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
                        Aliases = AliasesOf(group.Key, aliases),
                    }
                ),
            .. windows
                .GroupBy(window => window.Reference)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => Report([.. group], evaluators) with { Reference = group.Key }),
        ];
    }

    /// <summary>Adds each version's quality by the time of its predictions, and its test score.</summary>
    /// <param name="windows">The windows of predictions, oldest first.</param>
    /// <param name="matureBefore">The outcomes of later predictions are a selection, until their window is complete.</param>
    public static IReadOnlyList<WatchedQuality> AddPredictions(
        IReadOnlyList<WatchedQuality> reports,
        IReadOnlyList<QualityWindow> windows,
        IReadOnlyDictionary<int, LiveTask> tasks,
        IReadOnlyDictionary<string, int> aliases,
        DateTimeOffset? matureBefore = null
    )
    {
        const int MaxPoints = 400;
        var byVersion = windows.ToLookup(window => window.Version);

        // The windows of arrival expire first.
        var expired = byVersion
            .Where(own =>
                own.Any(window => window.Tally.Rows > 0)
                && reports.All(report => report.Version != own.Key)
            )
            .Select(own => new WatchedQuality
            {
                Version = own.Key,
                Aliases = AliasesOf(own.Key, aliases),
                Total = Summarize(
                    [own.Last() with { Tally = new() }],
                    tasks[own.Key].Evaluator,
                    withSteps: false
                ),
                Windows = [],
            });
        return [.. reports.Concat(expired).OrderByDescending(report => report.Version).Select(Add)];

        WatchedQuality Add(WatchedQuality report)
        {
            if (report.Version is not { } version || !tasks.TryGetValue(version, out var task))
                return report;

            var own = byVersion[version].ToList();
            var sums = QualityMeasures.Sum(own.Select(window => window.Tally));
            var span =
                own[0].Seconds
                * (((own[^1].Begin - own[0].Begin) / own[0].Seconds / MaxPoints) + 1);
            var early = own.Where(window => window.IsYoung(matureBefore))
                .Sum(window => window.Tally.Rows);
            own = own.ConvertAll(window =>
                window.IsYoung(matureBefore) ? window.WithoutOutcomes() : window
            );
            return report with
            {
                Total = early == 0 ? report.Total : Summarize(own, task.Evaluator, withSteps: true),
                EarlyOutcomes = early == 0 ? null : early,
                TestScore = task.FindTestScore(
                    (task.Evaluator.ChooseMetric(sums) ?? task.Evaluator.Primary).Name
                ),
                OutcomeFraction = (double)sums.Rows / OutcomeSums.CountPredictions(sums),
                OnlyClass = OutcomeSums.FindOnlyClass(sums),
                ByPrediction =
                [
                    .. own.GroupBy(window => window.Begin / (own.Count > MaxPoints ? span : 1))
                        .Reverse()
                        .Select(same =>
                            Summarize([.. same], task.Evaluator, withSteps: false) with
                            {
                                Predictions = same.Sum(window =>
                                    OutcomeSums.CountPredictions(window.Tally)
                                ),
                            }
                        ),
                ],
            };
        }
    }

    private static string[] AliasesOf(int version, IReadOnlyDictionary<string, int> aliases) =>
        [
            .. aliases
                .Where(alias => alias.Value == version)
                .Select(alias => alias.Key)
                .Order(StringComparer.Ordinal),
        ];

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
            ImplausibleLabels = sums[RegressionEvaluator.Implausible].Count,
            Metrics = QualityMeasures.ToMeasures(metrics),
            TaskMetrics = metrics,
        };
    }
}
