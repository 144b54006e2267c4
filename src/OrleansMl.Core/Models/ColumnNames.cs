using System.Globalization;
using System.Text;

namespace OrleansMl.Core.Models;

/// <summary>Relates column names, which may be in any script, to the ASCII names of a model's inputs and outputs.</summary>
internal static class ColumnNames
{
    private const int MaxLength = 60;

    /// <summary>Converts a column name to an identifier: <c>leaf length (cm)</c> becomes leaf_length_cm. Different columns may give the same one.</summary>
    public static string Normalize(string column)
    {
        var name = new StringBuilder();
        // Decomposition puts accents after their letters, so that é becomes e.
        foreach (var c in column.Normalize(NormalizationForm.FormD))
        {
            if (char.IsAsciiLetterOrDigit(c) || c is '_')
                name.Append(c);
            else if (
                char.GetUnicodeCategory(c) != UnicodeCategory.NonSpacingMark
                && name is [.., not '_']
            )
                name.Append('_');
            if (name.Length == MaxLength)
                break;
        }

        var text = name.ToString();
        text = text.EndsWith('_') && !column.EndsWith('_') ? text.TrimEnd('_') : text;
        if (text.Length == 0)
            return "column";
        return char.IsAsciiDigit(text[0]) ? "_" + text : text;
    }

    /// <summary>
    /// Returns whether two versions of a model use a name for the same feature, although they read it from different columns. That takes a name
    /// which the user chose: generated names such as <c>column_2</c> are equal by accident.
    /// </summary>
    public static bool IsRenamedColumn(string name, string before, string after) =>
        !IsGenerated(name, before) || !IsGenerated(name, after);

    private static bool IsGenerated(string name, string column)
    {
        var normalized = Normalize(column);
        if (!name.StartsWith(normalized, StringComparison.Ordinal))
            return false;
        var suffix = name.AsSpan(normalized.Length);
        return suffix.IsEmpty
            || (suffix is ['_', _, ..] && !suffix[1..].ContainsAnyExceptInRange('0', '9'));
    }
}
