using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>Finds the columns that a feature's value or a filter reads.</summary>
internal static partial class ColumnMentions
{
    /// <summary>Returns the column with exactly this name, or else the columns that the SQL expression names.</summary>
    public static IReadOnlyList<DatasetColumn> In(string sql, IReadOnlyList<DatasetColumn> schema)
    {
        if (schema.FirstOrDefault(column => column.Name == sql) is { } plain)
            return [plain];

        var names = Tokens()
            .Matches(sql)
            .Select(token => token.Groups["name"])
            .Where(name => name.Success)
            .Select(name => name.Value.Replace("\"\"", "\"", StringComparison.Ordinal))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return [.. schema.Where(column => names.Contains(column.Name))];
    }

    // String literals and function names are matched so that they are not taken for columns.
    [GeneratedRegex(
        """'[^']*'|"(?<name>(?:[^"]|"")*)"|`(?<name>[^`]*)`|\[(?<name>[^\]]*)\]|\w+\s*\(|(?<name>\w+)""",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Tokens();
}
