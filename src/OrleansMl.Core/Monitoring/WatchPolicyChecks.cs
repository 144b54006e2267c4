using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Monitoring.Quality;

namespace OrleansMl.Core.Monitoring;

/// <summary>Validates a policy's <c>watch</c> section.</summary>
public static class WatchPolicyChecks
{
    private const int MaxNames = 1_000;
    private const int MaxRules = 50;

    /// <summary>Returns the validation errors, each naming its key.</summary>
    public static IEnumerable<string> Problems(WatchPolicy? watch)
    {
        if (watch is null)
            return [];
        return
        [
            .. DeclaredRanges.PolicyProblems(watch, "watch"),
            .. DatasetSplits.Names.Contains(watch.ReferenceSplit)
                ? []
                : One(
                    $"referenceSplit: expected train, validation or test, got '{watch.ReferenceSplit}'."
                ),
            .. Names("columns", watch.Columns?.Values),
            .. Payloads(watch.Payloads),
            .. Rules(watch),
        ];
    }

    private static IEnumerable<string> Payloads(PayloadPolicy? payloads) =>
        payloads is null
            ? []
            :
            [
                .. payloads.Dataset is null || ResourceName.IsValid(payloads.Dataset)
                    ? []
                    : One(
                        $"payloads.dataset: expected a dataset name (lower-case letters, digits, '.', '_' and '-'), got '{payloads.Dataset}'."
                    ),
                .. Names("payloads.exclude", payloads.Exclude),
            ];

    private static string[] Rules(WatchPolicy watch)
    {
        if (watch.Alerts is not { } rules || rules.Count > MaxRules)
            return One(
                $"alerts: expected a list of at most {MaxRules} rules, got {(watch.Alerts is null ? "null" : watch.Alerts.Count)}."
            );
        return
        [
            .. rules.SelectMany((rule, i) => Rule($"alerts[{i}]", rule, watch)),
            .. rules
                .Where(rule => rule is not null)
                .GroupBy(rule => rule.Name)
                .Where(group => group.Count() > 1)
                .Select(group => $"watch.alerts: the name '{group.Key}' is used more than once."),
        ];
    }

    private static string[] Rule(string where, AlertRule? rule, WatchPolicy watch)
    {
        if (rule is null)
            return One($"{where}: expected a rule, got null.");
        var isQuality = QualityMeasures.IsQuality(rule.Measure);
        var kept =
            isQuality && watch.Quality is { } quality ? quality.KeptWindows : watch.KeptWindows;
        var subject = rule.Metric ?? $"{rule.Measure}";
        var isWhole =
            isQuality
            || rule.Measure is WatchMeasure.OutlierShare or WatchMeasure.OutOfDistributionShare;
        return
        [
            .. ResourceName.IsValid(rule.Name)
                ? []
                : One(
                    $"{where}.name: expected lower-case letters, digits, '.', '_' and '-', got '{rule.Name}'."
                ),
            .. Enum.IsDefined(rule.Measure)
                ? []
                : One(
                    $"{where}.measure: expected a measure name such as psi, or one of the task's metrics in 'metric'."
                ),
            .. rule.Metric is not null
            && rule.Measure != new AlertRule(rule.Name, rule.Metric).Measure
                ? One($"{where}: expected either 'measure' or 'metric', not both.")
                : [],
            .. (rule.Above is null) != (rule.Below is null)
                ? []
                : One($"{where}: expected exactly one of 'above' and 'below'."),
            .. double.IsFinite(rule.Above ?? rule.Below ?? 0)
                ? []
                : One($"{where}: expected a finite threshold, got {rule.Above ?? rule.Below}."),
            .. isWhole && rule.Feature is not null
                ? One(
                    $"{where}.feature: the measure {subject} applies to the whole model; omit 'feature'."
                )
                : [],
            .. rule.Measure is WatchMeasure.OutOfDistributionShare
            && watch.OutOfDistribution is null
                ? One($"{where}: {rule.Measure} needs the section watch.outOfDistribution.")
                : [],
            .. rule is { Measure: WatchMeasure.OutlierShare, Metric: null }
            && watch.Outliers is null
                ? One($"{where}: {rule.Measure} needs the section watch.outliers.")
                : [],
            .. isQuality && watch.Quality is null
                ? One($"{where}: {subject} needs the section watch.quality.")
                : [],
            .. rule.Baseline is { } named && (!isQuality || !ResourceName.IsValid(named))
                ? One(
                    $"{where}.baseline: expected an alias or a version number, got '{named}'. 'baseline' is allowed only in rules on prediction quality, such as accuracy."
                )
                : [],
            .. rule.Windows >= 1 && rule.Windows <= kept
                ? []
                : One($"{where}.windows: expected 1 to {kept}, got {rule.Windows}."),
        ];
    }

    private static string[] Names(string key, IEnumerable<string>? names) =>
        names is null || names.Count() > MaxNames || names.Any(string.IsNullOrEmpty)
            ? One($"{key}: expected at most {MaxNames} names, none of them empty.")
            : [];

    private static string[] One(string problem) => [$"watch.{problem}"];
}
