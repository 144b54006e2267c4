using System.Buffers;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>Finds values that differ only in spelling and therefore count as separate categories.</summary>
internal static class Spellings
{
    private const int MaxNotes = 10;

    private static readonly SearchValues<char> FoldedAscii = SearchValues.Create("`. \t\n\v\f\r");

    /// <summary>Returns one note per affected column.</summary>
    public static IEnumerable<string> Notes(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<SplitStatistics> statistics
    ) =>
        schema
            .Where(c => c.Kind == ColumnKind.Text)
            .Select(c => Note(c.Name, statistics))
            .OfType<string>()
            .Take(MaxNotes);

    private static string? Note(string column, IReadOnlyList<SplitStatistics> statistics)
    {
        var found = statistics.SelectMany(s => s.Columns).Where(c => c.Column == column).ToList();
        // A column whose value counts were truncated is rarely categorical.
        if (found.Exists(c => c.ValuesTruncated) || !MayHaveVariants(found))
            return null;
        var alike = found
            .SelectMany(c => c.Values)
            .GroupBy(v => ValueText.Normalize(v.Value), v => v.Count, StringComparer.Ordinal)
            .Select(g => (Value: g.Key, Count: g.Sum()))
            .GroupBy(v => Fold(v.Value), StringComparer.OrdinalIgnoreCase)
            .Where(g => g.Skip(1).Any())
            .ToList();
        if (alike.Count == 0)
            return null;
        var values = alike[0].OrderByDescending(v => v.Count).Take(2).ToList();
        var more = alike.Sum(g => g.Count()) - values.Count;
        var others = more == 0 ? "" : Invariant($" (and {more} more similar values)");
        return $"'{column}' has '{values[0].Value}' {FormatOccurrences(values[0].Count)} and '{values[1].Value}' {FormatOccurrences(values[1].Count)}{others}, which are treated as different values; use one spelling if they mean the same";
    }

    // Every append checks all values, so this avoids grouping them. Plain values in one case, such as IDs, need not even be hashed.
    private static bool MayHaveVariants(List<ColumnStatistics> splits)
    {
        var values = splits.SelectMany(split => split.Values).Select(each => each.Value);
        if (
            values.All(value => IsPlainWithout(value, 'A', 'Z'))
            || values.All(value => IsPlainWithout(value, 'a', 'z'))
        )
            return false;

        Dictionary<string, string> seen = new(
            splits.Max(split => split.Values.Count),
            StringComparer.OrdinalIgnoreCase
        );
        foreach (var value in values)
        {
            var folded = Fold(ValueText.Normalize(value));
            if (!seen.TryAdd(folded, value) && seen[folded] != value)
                return true;
        }
        return false;
    }

    private static bool IsPlainWithout(ReadOnlySpan<char> value, char first, char last) =>
        Ascii.IsValid(value)
        && !value.ContainsAny(FoldedAscii)
        && !value.ContainsAnyInRange(first, last);

    // Normalizes full-width letters, typographic dashes and quotes, trailing periods and double spaces.
    private static string Fold(string value)
    {
        var plain = Ascii.IsValid(value)
            ? value.Replace('`', '\'')
            : string.Concat(value.Select(Plain));
        return plain.TrimEnd('.').Replace("  ", " ", StringComparison.Ordinal);
    }

    private static char Plain(char letter) =>
        letter switch
        {
            >= '\u2010' and <= '\u2015' or '\u2212' => '-',
            >= '\u2018' and <= '\u201B' or '\u00B4' or '`' => '\'',
            >= '\u201C' and <= '\u201F' => '"',
            _ => ValueText.Narrow(letter),
        };

    private static string FormatOccurrences(long count) =>
        count == 1 ? "once" : Invariant($"{count:N0} times");
}
