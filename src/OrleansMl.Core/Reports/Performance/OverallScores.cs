using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the metrics of all rows with their intervals, and compares them with the baseline's.</summary>
internal static class OverallScores
{
    private static readonly string[] Order =
    [
        MetricNames.Accuracy,
        MetricNames.RocAuc,
        MetricNames.PrAuc,
        MetricNames.Precision,
        MetricNames.Recall,
        MetricNames.F1,
        MetricNames.MacroF1,
        MetricNames.MacroPrecision,
        MetricNames.MacroRecall,
        MetricNames.ClassesOff,
        MetricNames.LogLoss,
        MetricNames.Pinball,
        MetricNames.Covered,
        MetricNames.RootMeanSquaredError,
        MetricNames.MeanAbsoluteError,
        MetricNames.R2,
    ];

    public static void Write(ScoredRows scored, SectionWriter section)
    {
        var context = scored.Context;
        var estimator = new MetricIntervals(scored.Dependence);
        var intervals = scored.Overall.ComputeIntervals(estimator, scored.Metrics);
        var reported = Array.FindAll(Order, scored.Metrics.ContainsKey);
        foreach (var name in reported)
        {
            var title = MetricCatalog.TitleOf(name);
            section.AddMetric(
                name,
                MetricNames.OfTwoClasses.Contains(name) && context.PositiveClass is { } positive
                    ? $"{title} for '{context.Classes[positive]}'"
                    : title,
                scored.Metrics[name],
                name == MetricNames.Covered ? null : MetricNames.HigherIsBetter(name),
                intervals.GetValueOrDefault(name)
            );
        }

        if (intervals.Count > 0)
            section.AddNote($"The 95% confidence intervals {estimator.Method}.");
        if (scored.Threshold is { } threshold && context.PositiveClass is { } predicted)
            section.AddNote(
                $"The model predicts '{context.Classes[predicted]}' when that class's probability is above {ScoredRows.Format(threshold)}."
            );

        CompareWithBaseline(scored, reported, section);
    }

    private static void CompareWithBaseline(
        ScoredRows scored,
        string[] names,
        SectionWriter section
    )
    {
        var (baseline, constant, metric, isBetter) = scored.Overall is ClassMetrics classes
            ? CompareClasses(scored, classes)
            : CompareNumbers(scored, (NumberMetrics)scored.Overall);

        // With two classes, the macro averages add width but no insight.
        var shown = Array.FindAll(names, name =>
            baseline.ContainsKey(name)
            && !(
                names.Contains(MetricNames.F1) && name.StartsWith("macro", StringComparison.Ordinal)
            )
        );
        section.Add(
            BaselineTable(
                $"The baseline ignores the inputs and always predicts {constant}.",
                shown,
                scored.Metrics,
                baseline
            )
        );
        if (!isBetter)
            AddBaselineFinding(
                section,
                $"always predicting {constant}",
                metric,
                scored.Metrics[metric],
                baseline[metric],
                scored.All.Length
            );
    }

    public static ReportTable BaselineTable(
        string description,
        string[] shown,
        IReadOnlyDictionary<string, double> model,
        IReadOnlyDictionary<string, double> baseline
    ) =>
        new()
        {
            Name = "baseline",
            Title = "Model and baseline",
            Description = description,
            Columns = ["predictor", .. shown],
            Rows =
            [
                ["model", .. shown.Select(name => (ReportCell)model[name])],
                ["baseline", .. shown.Select(name => (ReportCell)baseline[name])],
            ],
        };

    /// <summary>Reports a model that is not significantly better than its baseline.</summary>
    public static void AddBaselineFinding(
        SectionWriter section,
        string baseline,
        string metric,
        double own,
        double other,
        long rows
    )
    {
        var isAhead = MetricNames.HigherIsBetter(metric) ? own > other : own < other;
        section.AddFinding(
            isAhead ? FindingSeverity.Warning : FindingSeverity.Critical,
            "no_better_than_baseline",
            $"The model is {(isAhead ? "not significantly" : "no")} better than {baseline}.",
            $"{metric} {ScoredRows.Format(own)} against {ScoredRows.Format(other)} on {rows:N0} rows",
            isAhead
                ? "Evaluate on more rows, or add inputs that carry information about the target."
                : "Check that the labels are matched to the right rows and that the inputs carry information about the target."
        );
    }

    private static (IReadOnlyDictionary<string, double>, string, string, bool) CompareClasses(
        ScoredRows scored,
        ClassMetrics classes
    )
    {
        var (metric, isBetter) = BaselineInterval.Compare(
            classes.Confusion,
            scored.Baseline,
            scored.Metrics.TryGetValue(MetricNames.RocAuc, out var rocAuc) ? rocAuc : null,
            scored.Head,
            scored.Threshold is not null
        );
        return (
            classes.Compute(scored.Baseline),
            $"'{scored.Context.Classes[scored.Baseline.MostFrequent]}'",
            metric,
            isBetter
        );
    }

    private static (IReadOnlyDictionary<string, double>, string, string, bool) CompareNumbers(
        ScoredRows scored,
        NumberMetrics numbers
    ) =>
        (
            numbers.ComputeBaseline(),
            ScoredRows.Format(scored.Baseline.Mean),
            scored.Context.Quantile is null
                ? MetricNames.RootMeanSquaredError
                : MetricNames.Pinball,
            numbers.IsBetterThanBaseline
        );
}
