using OrleansMl.Contracts.Training;
using OrleansMl.Core.Reports.Performance;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Reports.Tasks;

/// <summary>Reports a named task's metrics with their intervals, and compares them with the baseline's.</summary>
internal static class TaskPerformance
{
    public static void Write(ReportContext context, SectionWriter section)
    {
        var task = context.Task!;
        var evaluation = task.Evaluation;
        foreach (var (name, value) in evaluation.Metrics)
            section.AddMetric(
                name,
                MetricCatalog.TitleOf(name),
                value,
                MetricCatalog.Named(name) is { Target: MetricTarget.Nominal }
                    ? null
                    : MetricNames.HigherIsBetter(name),
                evaluation.ConfidenceIntervals?.GetValueOrDefault(name)
            );

        if (evaluation.IntervalMethod is { Length: > 0 } method)
            section.AddNote($"The 95% confidence intervals {method}.");

        var primary = task.Scores.Evaluator.Primary;
        if (!evaluation.Metrics.ContainsKey(primary.Name))
            section.Skip(
                primary.Name,
                task.HasLabels
                    ? "it is undefined for these rows' labels"
                    : "the rows have no labels; name a column of them with --label"
            );
        else if (evaluation.Baseline.ContainsKey(primary.Name))
            CompareWithBaseline(
                evaluation,
                primary,
                TaskRegistry.Of(context.Version.Signature).Baseline,
                section
            );
    }

    private static void CompareWithBaseline(
        Evaluation evaluation,
        MetricInfo metric,
        string baseline,
        SectionWriter section
    )
    {
        section.Add(
            OverallScores.BaselineTable(
                $"The model is compared with {baseline}.",
                [.. evaluation.Metrics.Keys.Where(evaluation.Baseline.ContainsKey)],
                evaluation.Metrics,
                evaluation.Baseline
            )
        );
        if (evaluation.BeatsBaseline?.Values.Contains(true) is true)
            return;

        var own = evaluation.Metrics[metric.Name];
        var other = evaluation.Baseline[metric.Name];
        OverallScores.AddBaselineFinding(
            section,
            baseline,
            metric.Name,
            own,
            other,
            evaluation.Examples
        );
    }
}
