using OrleansMl.Contracts.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Parses tag lists, such as <c>red; cotton</c> or <c>['red', 'cotton']</c>.</summary>
public static class TagTexts
{
    /// <summary>The candidate separators when none is configured.</summary>
    private const string Separators = ";|,";

    /// <summary>The characters trimmed from a tag.</summary>
    private static readonly char[] TrimCharacters =
    [
        ' ',
        '\t',
        '\n',
        '\f',
        '\r',
        '[',
        ']',
        '\'',
        '"',
    ];

    /// <summary>The fraction of non-empty rows that must have several tags for a column to count as tag lists.</summary>
    private const double ListShare = 0.25;

    /// <summary>With fewer distinct values, each can be its own class.</summary>
    private const int MinValues = 6;

    /// <summary>Splits a string into tags, keeping duplicates.</summary>
    public static IEnumerable<string> Read(string text, char separator)
    {
        ArgumentNullException.ThrowIfNull(text);
        return ValueText
            .Normalize(text)
            .Split(separator)
            .Select(tag => tag.Trim(TrimCharacters))
            .Where(tag => tag != "");
    }

    public static bool Has(string text, char separator, string tag)
    {
        tag = ValueText.Normalize(tag);
        var rest = ValueText.Normalize(text).AsSpan();
        while (true)
        {
            var end = rest.IndexOf(separator);
            if ((end < 0 ? rest : rest[..end]).Trim(TrimCharacters).SequenceEqual(tag))
                return true;
            if (end < 0)
                return false;
            rest = rest[(end + 1)..];
        }
    }

    /// <summary>Returns an RE2 pattern that matches one tag.</summary>
    public static string Pattern(char separator)
    {
        var between = $"\\x{{{(int)separator:x}}}";
        var around = @"\s\[\]'""";
        return $"[^{between}{around}]([^{between}]*[^{between}{around}])?";
    }

    /// <summary>Returns the separator that occurs in the most rows.</summary>
    public static char SeparatorOf(ColumnStatistics column)
    {
        ArgumentNullException.ThrowIfNull(column);
        return Separators.MaxBy(separator => RowsWith(column, separator));
    }

    /// <summary>Counts rows per tag, most frequent first, over the values retained in the column statistics.</summary>
    public static IReadOnlyList<(string Tag, long Rows)> Count(
        ColumnStatistics column,
        char separator
    )
    {
        ArgumentNullException.ThrowIfNull(column);
        return
        [
            .. column
                .Values.SelectMany(value =>
                    Read(value.Value, separator).Distinct().Select(tag => (tag, value.Count))
                )
                .GroupBy(pair => pair.tag)
                .Select(tag => (Tag: tag.Key, Rows: tag.Sum(pair => pair.Count)))
                .OrderByDescending(tag => tag.Rows)
                .ThenBy(tag => tag.Tag, StringComparer.Ordinal),
        ];
    }

    /// <summary>Detects a tag-list column: many rows have several tags, and tags recur across lists.</summary>
    public static bool IsIn(ColumnStatistics column)
    {
        ArgumentNullException.ThrowIfNull(column);
        if (column.Values.Count < MinValues)
            return false;
        var separator = SeparatorOf(column);
        return RowsWith(column, separator) >= ListShare * column.Values.Sum(value => value.Count)
            && Count(column, separator).Count <= column.Values.Count / 2;
    }

    private static long RowsWith(ColumnStatistics column, char separator) =>
        column.Values.Where(value => value.Value.Contains(separator)).Sum(value => value.Count);
}
