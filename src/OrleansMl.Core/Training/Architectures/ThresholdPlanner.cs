using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Resolves the positive class and the decision threshold of an output with two classes.</summary>
internal static class ThresholdPlanner
{
    internal static readonly string[] PositiveWords = ["true", "yes", "y", "1", "positive"];

    /// <summary>Completes a head. Returns null when errors were reported.</summary>
    /// <param name="head">The head with its classes.</param>
    /// <param name="start">The same head of the version that the training starts from, or null.</param>
    public static HeadPlan? Plan(
        HeadPlan head,
        OutputFeatureConfig output,
        PlannedColumn column,
        HeadPlan? start
    )
    {
        var labels = head.Labels();
        if (labels.Count != 2)
            return output is { Threshold: null, PositiveClass: null }
                ? head
                : column.Reject<HeadPlan>(
                    output.Threshold is null ? "positive_class" : "threshold",
                    $"expected an output with two classes, but '{column.Name}' has {labels.Count:N0}; remove this setting."
                );
        if (output.PositiveClass is { } named && !labels.Contains(named))
            return column.Reject<HeadPlan>(
                "positive_class",
                $"'{named}' is not a class of '{column.Name}'{NearestName.Hint(named, labels)}"
            );

        start = start is not null && start.Labels().SequenceEqual(labels) ? start : null;
        if (head.Type is FeatureType.Category)
            head = head with { PositiveClass = PositiveClassOf(head, output, column, start) };

        var positive = head.PositiveClass ?? 1;
        return output.Threshold switch
        {
            { Value: { } value } => head with
            {
                Threshold = new DecisionThreshold
                {
                    Value = (float)value,
                    PositiveClass = labels[positive],
                    PositiveIndex = positive,
                    Reason = "set in the configuration",
                },
            },
            { } goal => head with { ThresholdGoal = goal },
            null when start?.Threshold is { } kept && kept.PositiveIndex == positive => head with
            {
                Threshold = kept with
                {
                    Reason = "kept from the version in start_from",
                    Warning = null,
                },
            },
            null => head,
        };
    }

    /// <summary>Reports a threshold that has no rows to be tuned on, and metrics of two classes that are named for more.</summary>
    public static void Check(
        TrainingConfig config,
        ModelPlan model,
        PlannedColumns columns,
        PlanReading reading
    )
    {
        foreach (var (i, output) in config.Outputs.Index())
        {
            if (output.Threshold is not { Value: null })
                continue;
            if (config.Online is not null)
                reading.ReportKey(
                    $"output_features[{i}]",
                    "threshold",
                    "online training has no validation rows to tune a threshold on; set a fixed one, such as threshold: 0.2."
                );
            else if (config.CrossValidation is null && columns.ValidationRows == 0)
                reading.ReportKey(
                    $"output_features[{i}]",
                    "threshold",
                    $"{columns.Dataset} has no validation rows to tune a threshold on; import the dataset with --validation 0.1, add 'cross_validation: 5', or set a fixed threshold."
                );
        }

        if (FindUndefined(model, [config.Trainer.EarlyStopping?.Metric]) is { } stopping)
            reading.ReportKey("trainer.early_stopping", "metric", stopping);
        foreach (var (i, text) in (config.Promotion?.When ?? []).Index())
        {
            if (
                PromotionRule.TryParse(text, out var rule, out _)
                && FindUndefined(model, rule.Metrics.Select(metric => metric.Metric)) is { } problem
            )
                reading.ReportKey("promotion", $"when[{i}]", problem);
        }
    }

    /// <summary>Explains why one of the metrics needs two classes and its output has more. Returns null when none does.</summary>
    public static string? FindUndefined(ModelPlan model, IEnumerable<string?> metrics)
    {
        var problems =
            from head in model.Heads
            where head.Classes.Count > 2
            let prefix = MetricNames.Prefix(head.Name, model.Heads.Count)
            from name in MetricNames.OfTwoClasses
            where metrics.Contains(prefix + name)
            select $"the metric '{prefix}{name}' needs two classes, but '{head.Column}' has {head.Classes.Count:N0}; use '{prefix}macro_{name}'.";
        return problems.FirstOrDefault();
    }

    private static int PositiveClassOf(
        HeadPlan head,
        OutputFeatureConfig output,
        PlannedColumn column,
        HeadPlan? start
    )
    {
        var classes = head.Classes.ToList();
        if (output.PositiveClass is { } named)
            return classes.IndexOf(named);
        if (start?.PositiveClass is { } kept)
            return kept;

        var affirmative = classes.FindIndex(label =>
            label == column.FormatValue("true")
            || PositiveWords.Contains(label, StringComparer.OrdinalIgnoreCase)
        );
        if (affirmative >= 0)
            return affirmative;

        var counts = classes.ConvertAll(label => column.TrainCounts.GetValueOrDefault(label));
        return counts[0] < counts[1] ? 0 : 1;
    }
}
