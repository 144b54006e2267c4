using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Reports;

/// <summary>The reports of two model versions, side by side.</summary>
public sealed record ReportComparison
{
    /// <summary>The model version that is being evaluated.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The model version that <see cref="Model"/> is compared with.</summary>
    public required ModelVersionId Against { get; init; }

    /// <summary>A comparison of each metric that appears in at least one of the two reports.</summary>
    public required IReadOnlyList<MetricChange> Metrics { get; init; }

    /// <summary>The kinds of findings that appear in the report of <see cref="Model"/> but not in the report of <see cref="Against"/>.</summary>
    public required IReadOnlyList<ReportFinding> NewFindings { get; init; }

    /// <summary>The kinds of findings that appear in the report of <see cref="Against"/> but not in the report of <see cref="Model"/>.</summary>
    public required IReadOnlyList<ReportFinding> ResolvedFindings { get; init; }

    /// <summary>The reasons why the reports are not directly comparable, one sentence each.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>Compares the reports of two model versions.</summary>
    public static ReportComparison Of(ModelReport report, ModelReport against)
    {
        ArgumentNullException.ThrowIfNull(report);
        ArgumentNullException.ThrowIfNull(against);
        var own = report.GetMetrics();
        var other = against.GetMetrics();
        return new ReportComparison
        {
            Model = report.Model,
            Against = against.Model,
            Metrics =
            [
                .. own
                    .Keys.Union(other.Keys)
                    .Select(name => new MetricChange
                    {
                        Name = name,
                        Model = own.GetValueOrDefault(name),
                        Against = other.GetValueOrDefault(name),
                    }),
            ],
            NewFindings = OnlyIn(report, against),
            ResolvedFindings = OnlyIn(against, report),
            Notes = [.. FindDifferences(report, against)],
        };
    }

    private static ReportFinding[] OnlyIn(ModelReport report, ModelReport other) =>
        [
            .. report.Findings.Where(finding =>
                !other.Findings.Any(each =>
                    each.Code == finding.Code && each.Section == finding.Section
                )
            ),
        ];

    private static IEnumerable<string> FindDifferences(ModelReport report, ModelReport against)
    {
        if ((report.Dataset, report.Split) != (against.Dataset, against.Split))
            yield return $"The versions were evaluated on different rows, so differences may come from the data. {report.Model}: {report.Basis} {against.Model}: {against.Basis}";
        if (report.IsFull != against.IsFull)
            yield return $"Only {(report.IsFull ? report.Model : against.Model)} has a full report, so some metrics and findings are missing for the other version.";

        var others = against.GetMetrics();
        foreach (var (name, metric) in report.GetMetrics())
        {
            if (others.TryGetValue(name, out var other) && other.Title != metric.Title)
                yield return $"{name} was measured differently: '{metric.Title}' and '{other.Title}'.";
        }
    }
}
