using System.Text.RegularExpressions;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Flows;

/// <summary>Keeps the values of events and list items from changing the meaning of the SQL query into which a flow inserts them.</summary>
internal static partial class QueryValues
{
    /// <summary>Returns the text that replaces a placeholder.</summary>
    /// <param name="before">The query's template up to the placeholder.</param>
    /// <exception cref="InvalidInputException">The value would not be safe there.</exception>
    public static string Escape(string name, string value, ReadOnlySpan<char> before)
    {
        // The other values come from the flow's author, who may insert SQL.
        if (name.Split('.')[0] is not ("event" or "item"))
            return value;

        // Databases disagree on the meaning of a backslash in a string.
        var isInString = before.Count('\'') % 2 == 1;
        if (isInString && !value.Contains('\\', StringComparison.Ordinal))
            return value.Replace("'", "''", StringComparison.Ordinal);

        return NumberOrName().IsMatch(value)
            ? value
            : throw new InvalidInputException(
                $"query: the value of ${{{name}}} would change the SQL. Expected a number or a name; other text needs single quotes around the placeholder, and must have no backslash."
            );
    }

    [GeneratedRegex(@"\A(?:-(?=[0-9]))?[\w.]+\z")]
    private static partial Regex NumberOrName();
}
