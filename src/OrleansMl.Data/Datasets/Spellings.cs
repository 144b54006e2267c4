using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets;

/// <summary>Finds values of a column that differ in spelling alone, and so count as several categories.</summary>
internal static class Spellings
{
    private const int MostNotes = 10;

    /// <summary>A sentence for each such column.</summary>
    /// <param name="schema">The columns.</param>
    /// <param name="statistics">Of each split.</param>
    public static IEnumerable<string> Notes(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<SplitStatistics> statistics
    ) =>
        schema
            .Where(c => c.Kind == ColumnKind.Text)
            .Select(c => Note(c.Name, statistics))
            .OfType<string>()
            .Take(MostNotes);

    private static string? Note(string column, IReadOnlyList<SplitStatistics> statistics)
    {
        var found = statistics.SelectMany(s => s.Columns).Where(c => c.Column == column).ToList();
        // Of more values than are counted, most are no categories.
        if (found.Exists(c => c.ValuesTruncated))
            return null;
        var alike = found
            .SelectMany(c => c.Values)
            .GroupBy(v => v.Value, v => v.Count, StringComparer.Ordinal)
            .Select(g => (Value: g.Key, Count: g.Sum()))
            .GroupBy(v => Fold(v.Value), StringComparer.OrdinalIgnoreCase)
            .Where(g => g.Skip(1).Any())
            .ToList();
        if (alike.Count == 0)
            return null;
        var values = alike[0].OrderByDescending(v => v.Count).Take(2).ToList();
        var more = alike.Sum(g => g.Count()) - values.Count;
        var others = more == 0 ? "" : $" (and {more} more similar values)";
        return $"'{column}' has '{values[0].Value}' {Times(values[0].Count)} and '{values[1].Value}' {Times(values[1].Count)}{others}, which are treated as different values; use one spelling if they mean the same";
    }

    // Letters of full width, a word processor's dashes and quotes, a last full stop and doubled spaces.
    private static string Fold(string value) =>
        string.Concat(value.Select(Plain))
            .TrimEnd('.')
            .Replace("  ", " ", StringComparison.Ordinal);

    private static char Plain(char letter) =>
        letter switch
        {
            >= '\u2010' and <= '\u2015' or '\u2212' => '-',
            >= '\u2018' and <= '\u201B' or '\u00B4' or '`' => '\'',
            >= '\u201C' and <= '\u201F' => '"',
            _ => PlainText.Narrow(letter),
        };

    private static string Times(long count) => count == 1 ? "once" : $"{count:N0} times";
}
