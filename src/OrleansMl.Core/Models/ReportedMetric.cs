using OrleansMl.Contracts.Reports;

namespace OrleansMl.Core.Models;

/// <summary>A metric of model reports that a promotion rule names, such as <c>robustness.pgd_accuracy</c>.</summary>
/// <param name="Section">The section.</param>
/// <param name="Name">The metric's name within it.</param>
/// <param name="OfChampion">Whether it is the champion's.</param>
public sealed record ReportedMetric(string Section, string Name, bool OfChampion)
{
    /// <summary>Returns the newest report that has the metric and was not computed on training rows; null if there is none.</summary>
    /// <param name="reports">A version's reports, newest first.</param>
    public ReportSummary? FindIn(IEnumerable<ReportSummary> reports) =>
        reports.FirstOrDefault(report =>
            report.IsHeldOut != false && MetricsOf(report).Contains(Name)
        );

    /// <summary>Says where a report's value comes from, because its settings and rows were the requester's choice.</summary>
    internal string DescribeSource(ReportSummary report) =>
        $"{this} of {report.Model} is from its {(report.IsFull ? "full" : "short")} report{(report.Dataset is { } rows ? $" on {rows}" : "")} ({report.Titles.GetValueOrDefault(ToString(), Name)})";

    /// <summary>Says why a version's reports lack the metric, and what to do.</summary>
    internal string ExplainAbsence(IReadOnlyList<ReportSummary> reports, string who)
    {
        if (reports.Count == 0)
            return $"{this} is unknown because {who} has no report yet";

        var report = reports.FirstOrDefault(each => each.IsFull) ?? reports[0];
        var command = $"oml model report {report.Model} --full";
        if (report.IsHeldOut == false)
            return $"{this} is unknown because the report on {report.Model} evaluated training rows (run '{command} --data DATASET' with held-out rows)";
        if (report.FailedSections.Contains(Section))
            return $"{this} is unknown because the {Section} section of the report on {report.Model} failed (run '{command} --again')";

        var known = string.Join(", ", MetricsOf(report).DefaultIfEmpty("none"));
        return $"the report on {report.Model} has no metric {this} (its {Section} metrics: {known}; '{command}' shows what was skipped and why)";
    }

    /// <summary>Returns the full name.</summary>
    public override string ToString() => $"{Section}.{Name}";

    private IEnumerable<string> MetricsOf(ReportSummary report) =>
        report.Metrics.GetValueOrDefault(Section)?.Keys ?? [];
}
