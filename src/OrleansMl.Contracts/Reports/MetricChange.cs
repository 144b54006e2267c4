namespace OrleansMl.Contracts.Reports;

/// <summary>The values of one metric in the reports of two model versions.</summary>
public sealed record MetricChange
{
    /// <summary>The metric's full name, including its report section, such as <c>robustness.pgd_accuracy</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The metric of the model version being evaluated; null if that version's report does not contain the metric.</summary>
    public ReportMetric? Model { get; init; }

    /// <summary>
    /// The metric of the reference version, which is the version being compared against. Null if the reference version's report does not
    /// contain the metric.
    /// </summary>
    public ReportMetric? Against { get; init; }

    /// <summary>The change in the metric from the reference version to the evaluated version. Null if either report lacks the metric.</summary>
    public double? Difference => Model?.Value - Against?.Value;

    /// <summary>
    /// The result of comparing the metric between the two model versions: <c>better</c>, <c>worse</c> or <c>within noise</c>. The result
    /// is <c>within noise</c> if the two 95% confidence intervals overlap. Null if the metric has no confidence intervals. Also null if
    /// neither higher nor lower values count as better.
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
