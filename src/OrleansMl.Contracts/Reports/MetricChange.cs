namespace OrleansMl.Contracts.Reports;

/// <summary>One metric in the reports of two versions.</summary>
public sealed record MetricChange
{
    /// <summary>The full name, such as <c>robustness.pgd_accuracy</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The metric of the version; null if its report lacks it.</summary>
    public ReportMetric? Model { get; init; }

    /// <summary>The metric of the version that it is compared with; null if its report lacks it.</summary>
    public ReportMetric? Against { get; init; }

    /// <summary>The version's value minus the other's; null unless both have the metric.</summary>
    public double? Difference => Model?.Value - Against?.Value;

    /// <summary>
    /// <c>better</c> or <c>worse</c> if the two 95% intervals do not overlap, and <c>within noise</c> if they do. Null for a metric
    /// without intervals or without a preferred direction.
    /// </summary>
    public string? Verdict
    {
        get
        {
            if (
                Model is not { Interval: { } own, HigherIsBetter: { } higherIsBetter }
                || Against?.Interval is not { } other
            )
                return null;
            if (own.Low <= other.High && other.Low <= own.High)
                return "within noise";
            return (own.Low > other.High) == higherIsBetter ? "better" : "worse";
        }
    }
}
