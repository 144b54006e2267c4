using System.Buffers;
using System.Globalization;
using System.Text;

namespace OrleansMl.Core.Datasets.Export;

/// <summary>
/// Writes the cells of every CSV file that the product creates. A string that a spreadsheet would evaluate as a formula gets an apostrophe in
/// front. Numbers stay numbers, including negative ones.
/// </summary>
public static class CsvText
{
    private const char Guard = '\'';

    private static readonly SearchValues<char> Quoted = SearchValues.Create(",;\"\r\n\t");

    // After a sign these form a number or a telephone number, but no formula. Letters are not among them: -E1 refers to a cell.
    private static readonly SearchValues<char> SafeCharacters = SearchValues.Create(
        "0123456789.,' %\u00a0\u202f€$£¥"
    );

    /// <summary>Appends a cell, quoted only if necessary, with a comma before it unless it is the row's first.</summary>
    public static void Append(StringBuilder line, string text, bool isFirst)
    {
        ArgumentNullException.ThrowIfNull(line);
        if (!isFirst)
            line.Append(',');

        if (NeedsGuard(text) || text.AsSpan().ContainsAny(Quoted))
            AppendQuoted(line, text);
        else
            line.Append(text);
    }

    /// <summary>Appends a line of cells; null is an empty cell.</summary>
    public static void AppendLine(StringBuilder text, IEnumerable<string?> cells)
    {
        ArgumentNullException.ThrowIfNull(text);
        foreach (var (i, cell) in cells.Index())
            Append(text, cell ?? "", isFirst: i == 0);
        text.Append('\n');
    }

    /// <summary>Appends a string in quotes, without a separator.</summary>
    public static void AppendQuoted(StringBuilder line, string text)
    {
        ArgumentNullException.ThrowIfNull(line);
        ArgumentNullException.ThrowIfNull(text);
        line.Append('"');
        if (NeedsGuard(text))
            line.Append(Guard);
        line.Append(text.Replace("\"", "\"\"", StringComparison.Ordinal)).Append('"');
    }

    /// <summary>Returns the original string of a cell that this class wrote.</summary>
    public static ReadOnlySpan<char> RemoveGuard(ReadOnlySpan<char> cell) =>
        cell is [Guard, ..] && NeedsGuard(cell) ? cell[1..] : cell;

    /// <summary>Whether a string is written with an apostrophe. A formula that already has some gets one more, so that removing it is unambiguous.</summary>
    public static bool NeedsGuard(ReadOnlySpan<char> text)
    {
        text = text.TrimStart(Guard);
        if (text is ['\t' or '\r' or '\n', ..])
            return true;

        // Spreadsheets can trim leading spaces, and some locales accept the full-width operators.
        text = text.TrimStart();
        return text switch
        {
            ['=' or '@' or '＝' or '＠' or '＋' or '－', ..] => true,
            ['+' or '-', .. var rest] => rest.ContainsAnyExcept(SafeCharacters) && !IsNumber(text),
            _ => false,
        };
    }

    private static bool IsNumber(ReadOnlySpan<char> text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number);
}
