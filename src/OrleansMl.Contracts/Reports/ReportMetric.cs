using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Reports;

/// <summary>A number that promotion rules can test and that is compared between versions.</summary>
public sealed record ReportMetric
{
    /// <summary>The name within its section, in snake case, such as <c>pgd_accuracy</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The value, which is finite.</summary>
    public required double Value { get; init; }

    /// <summary>A description with the settings that the value depends on, such as <c>Accuracy under PGD at ε = 0.1</c>.</summary>
    public required string Title { get; init; }

    /// <summary>The 95% confidence interval; null if none was computed.</summary>
    public ConfidenceInterval? Interval { get; init; }

    /// <summary>Whether higher values are better; null if the metric has no preferred direction.</summary>
    public bool? HigherIsBetter { get; init; }
}
