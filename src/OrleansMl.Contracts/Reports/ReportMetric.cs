using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Reports;

/// <summary>A metric in a model report. Report metrics can be used in promotion rules and compared between model versions.</summary>
public sealed record ReportMetric
{
    /// <summary>The metric's name within its report section, in snake_case, such as <c>pgd_accuracy</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The metric's value, which is always a finite number.</summary>
    public required double Value { get; init; }

    /// <summary>A description of the metric, including the settings that affect its value, such as <c>Accuracy under PGD at ε = 0.1</c>.</summary>
    public required string Title { get; init; }

    /// <summary>The metric's 95% confidence interval; null if no interval was computed.</summary>
    public ConfidenceInterval? Interval { get; init; }

    /// <summary>True if higher values are better, and false if lower values are better. Null if the metric has no preferred direction.</summary>
    public bool? HigherIsBetter { get; init; }
}
