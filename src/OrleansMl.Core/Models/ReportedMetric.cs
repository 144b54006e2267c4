using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Models;

/// <summary>A metric of model reports that a promotion rule names, such as <c>robustness.pgd_accuracy</c>.</summary>
/// <param name="Section">The section.</param>
/// <param name="Name">The metric's name within it.</param>
/// <param name="OfChampion">Whether it is the champion's.</param>
public sealed record ReportedMetric(string Section, string Name, bool OfChampion)
{
    /// <summary>The column of a group metric, as its name spells it; null for other metrics.</summary>
    internal string? Group =>
        Section == GroupMetrics.Section && Name.Split("_by_", 2) is [_, { Length: > 0 } name]
            ? name
            : null;

    /// <summary>Returns the newest report that has the metric and was not computed on training rows; null if there is none.</summary>
    /// <param name="reports">A version's reports, newest first.</param>
    public ReportSummary? FindIn(IEnumerable<ReportSummary> reports) =>
        reports.FirstOrDefault(report =>
            report.IsHeldOut != false && MetricsOf(report).Contains(Name)
        );

    /// <summary>Whether a short or full report could have the metric although these reports lack it.</summary>
    internal bool IsWorthComputing(IReadOnlyList<ReportSummary> reports, bool full)
    {
        if (FindIn(reports) is not null)
            return false;

        // A full report has no group metrics that a short one lacks.
        return Group is null
            ? !reports.Any(report =>
                (report.IsFull || !full) && !report.FailedSections.Contains(Section)
            )
            : !full && reports.All(report => CountSmallGroups(report) is null);
    }

    /// <summary>Says where a report's value comes from, because its settings and rows were the requester's choice.</summary>
    internal string DescribeSource(ReportSummary report) =>
        $"{this} of {report.Model} is from its {(report.IsFull ? "full" : "short")} report{DescribeRows(report)} ({report.Titles.GetValueOrDefault(ToString(), Name)}){DescribeSmallGroups(report)}";

    /// <summary>Says why a version's reports lack the metric, and what to do.</summary>
    internal string ExplainAbsence(IReadOnlyList<ReportSummary> reports, string who)
    {
        if (reports.Count == 0)
            return $"{this} is unknown because {who} has no report yet";

        var report = reports
            .OrderByDescending(each => CountSmallGroups(each) is not null)
            .ThenByDescending(each => each.Metrics.ContainsKey(Section))
            .ThenByDescending(each => each.IsFull)
            .First();
        var command =
            $"oml model report {report.Model} {(Group is null ? "--full" : $"--group {Group}")}";
        if (report.IsHeldOut == false)
            return $"{this} is unknown because the report on {report.Model} evaluated training rows (run '{command} --data DATASET' with held-out rows)";
        if (report.FailedSections.Contains(Section))
            return $"{this} is unknown because the {Section} section of the report on {report.Model} failed (run '{command} --again')";

        var known = string.Join(", ", MetricsOf(report).DefaultIfEmpty("none"));
        return $"the report on {report.Model} has no metric {this}{DescribeSmallGroups(report)}. The report's {Section} metrics: {known}; '{command}' shows what was skipped and why";
    }

    /// <summary>Returns the full name.</summary>
    public override string ToString() => $"{Section}.{Name}";

    private static string DescribeRows(ReportSummary report) =>
        report switch
        {
            { Dataset: null } => "",
            { Split: null } => $" on {report.Dataset}",
            { Split: "all" } => $" on all rows of {report.Dataset}",
            _ => $" on the {report.Split} split of {report.Dataset}",
        };

    private string DescribeSmallGroups(ReportSummary report) =>
        CountSmallGroups(report) is { } count and > 0
            ? $"; {Plurals.Count(count, "group")} of '{Group}' had fewer than {GroupMetrics.MinRows} rows and {(count == 1 ? "was" : "were")} left out{DescribeSplit(report)}"
            : "";

    /// <summary>Groups are often small only because the split defaults to the test rows, even for a hold-out dataset.</summary>
    private static string DescribeSplit(ReportSummary report) =>
        report is { Split: not (null or "all"), Rows: > 0 }
            ? $". The report used only {Plurals.Count(report.Rows, $"{report.Split} row")} of {report.Dataset}; to use every row of a hold-out dataset, set 'split: all' in the promote task"
            : "";

    /// <summary>Returns how many groups a report ignored; null if it is not grouped by the metric's column.</summary>
    private long? CountSmallGroups(ReportSummary report) =>
        Group is { } group
        && report.Metrics.TryGetValue(Section, out var metrics)
        && metrics.TryGetValue(GroupMetrics.SmallGroups(group), out var count)
            ? (long)count
            : null;

    private IEnumerable<string> MetricsOf(ReportSummary report) =>
        report.Metrics.GetValueOrDefault(Section)?.Keys ?? [];
}
