using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Updates.Values;

namespace OrleansMl.Cli.Serving;

/// <summary>Reads the numbers of a CSV file that has either decimal mark, and the other one between thousands.</summary>
internal static partial class DecimalMarks
{
    /// <summary>Returns the mark of the first number that has only one reading.</summary>
    /// <exception cref="InvalidInputException">There is none, and some number has two.</exception>
    public static char Find(IEnumerable<string> cells, char separator, string file)
    {
        string? ambiguous = null;
        foreach (var cell in cells)
        {
            var point = Parse(cell, '.');
            var comma = Parse(cell, ',');
            if (point is null != comma is null)
                return point is null ? ',' : '.';
            if (!point.Equals(comma))
                ambiguous ??= cell;
        }

        return ambiguous is null || separator == ','
            ? '.'
            : throw new InvalidInputException(
                FormattableString.Invariant(
                    $"{file}: {ambiguous} is ambiguous. Pass '--decimal-mark .' if it means {Parse(ambiguous, '.')}, or '--decimal-mark ,' if it means {Parse(ambiguous, ',')}."
                )
            );
    }

    /// <summary>Returns null if the cell is no number with this mark.</summary>
    public static double? Parse(string cell, char mark)
    {
        if (mark == ',')
            cell = string.Concat(
                cell.Select(letter =>
                    letter switch
                    {
                        ',' => '.',
                        '.' => ',',
                        _ => letter,
                    }
                )
            );
        return ValueText.ToNumber(
            Thousands().IsMatch(cell) ? cell.Replace(",", "", StringComparison.Ordinal) : cell
        );
    }

    [GeneratedRegex(
        @"^[+-]?[1-9][0-9]{0,2}(,[0-9]{3})+(\.[0-9]*)?$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Thousands();
}
