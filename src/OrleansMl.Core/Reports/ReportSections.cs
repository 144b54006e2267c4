using OrleansMl.Core.Models;

namespace OrleansMl.Core.Reports;

/// <summary>The names of the sections, which prefix their metrics in promotion rules.</summary>
public static class ReportSections
{
    /// <summary>Scores, curves and slices.</summary>
    public const string Performance = GroupMetrics.Section;

    /// <summary>Training diagnostics.</summary>
    public const string Debugging = "debugging";

    /// <summary>Feature importance and attributions.</summary>
    public const string Interpretability = "interpretability";

    /// <summary>Attacks and corruptions.</summary>
    public const string Robustness = "robustness";

    /// <summary>Membership inference and privacy guarantees.</summary>
    public const string Privacy = "privacy";

    /// <summary>All names, in reading order.</summary>
    public static IReadOnlyList<string> Names => Contracts.Reports.ModelReport.SectionNames;
}
