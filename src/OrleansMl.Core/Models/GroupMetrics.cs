using OrleansMl.Contracts;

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

    /// <summary>Rejects group columns whose metrics would have the same names, because one would overwrite the other.</summary>
    /// <exception cref="InvalidInputException">Two columns have the same spelling in metric names.</exception>
    public static void RequireDistinctNames(IEnumerable<string> columns)
    {
        if (
            columns.Distinct().GroupBy(NameOf).FirstOrDefault(same => same.Skip(1).Any()) is
            { } clash
        )
            throw new InvalidInputException(
                $"groups: the columns {string.Join(" and ", clash.Select(column => $"'{column}'"))} would share metric names such as accuracy_gap_by_{clash.Key}. Request a separate report for each of them, or rename a column."
            );
    }

    /// <summary>Returns the name of the metric that counts a column's ignored groups. Every report that groups by the column has it.</summary>
    public static string SmallGroups(string column) => $"small_groups_by_{NameOf(column)}";
}
