namespace OrleansMl.Core.Models;

/// <summary>What reports and promotion rules must agree on for the metrics of a column's groups.</summary>
internal static class GroupMetrics
{
    /// <summary>The report section that has the group metrics.</summary>
    public const string Section = "performance";

    /// <summary>Smaller groups are left out of the metrics.</summary>
    public const int MinRows = 20;

    /// <summary>Returns a column's name as the names of metrics spell it.</summary>
    public static string NameOf(string column) =>
        string.Concat(column.Select(c => char.IsLetterOrDigit(c) ? char.ToLowerInvariant(c) : '_'));

    /// <summary>Returns the name of the metric that counts a column's ignored groups. Every report that groups by the column has it.</summary>
    public static string SmallGroups(string column) => $"small_groups_by_{NameOf(column)}";
}
