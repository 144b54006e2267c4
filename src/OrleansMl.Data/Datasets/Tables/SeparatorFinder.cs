using OrleansMl.Contracts;
using OrleansMl.Core.Parsing;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Detects a file's field separator.</summary>
internal static class SeparatorFinder
{
    // Just below the score of a separator that splits all lines evenly with quotes.
    private const double UnquotedTabsScore = 1.499;

    // The comma loses ties because it also occurs inside numbers and text.
    private static readonly char[] Candidates = ['\t', ';', '|', ','];

    private static readonly (char Separator, string Option, string Words)[] Names =
    [
        (',', "comma", "commas"),
        (';', "semicolon", "semicolons"),
        ('\t', "tab", "tabs"),
        ('|', "pipe", "'|'"),
        (' ', "space", "spaces"),
        (RecordReader.None, "none", ""),
    ];

    /// <summary>Reads the option <c>separator</c>.</summary>
    public static char Parse(string text)
    {
        foreach (var (separator, option, _) in Names)
            if (text.Equals(option, StringComparison.OrdinalIgnoreCase))
                return separator;
        return text is "\\t" ? '\t'
            : text is [not ('"' or '\n' or '\r' or '\0') and var c] && !char.IsLetterOrDigit(c) ? c
            : throw new InvalidInputException(
                $"The option 'separator' cannot be '{text}'. Use one of the words comma, semicolon, tab, pipe, space or none, or a single character such as ';'."
            );
    }

    /// <summary>Returns a separator's plural name for messages.</summary>
    public static string ToWords(char separator) =>
        Names.FirstOrDefault(n => n.Separator == separator).Words ?? $"'{separator}'";

    /// <summary>Reads the separator from a first line such as <c>sep=;</c>; null for any other line.</summary>
    public static char? OfLine(string? line) =>
        line?.Trim('"', ' ', ',', '\t') is ['s' or 'S', 'e' or 'E', 'p' or 'P', '=', ..]
        && line.Trim('"') is [_, _, _, '=', var separator]
            ? separator
            : null;

    /// <summary>Picks the separator that splits the most lines, including the first, into equally many fields. Falls back to spaces or none.</summary>
    public static char Find(SampleText text, int skippedLines)
    {
        var best = RecordReader.None;
        var bestScore = 0.5;
        if (HasUnquotedTabs(text, skippedLines))
        {
            best = '\t';
            bestScore = UnquotedTabsScore;
        }
        foreach (var candidate in Candidates)
        {
            var score = Score(text, candidate, skippedLines);
            if (score > bestScore)
            {
                best = candidate;
                bestScore = score;
            }
        }
        return best == RecordReader.None && IsAligned(text.Read(' ', skippedLines, out _))
            ? ' '
            : best;
    }

    private static bool HasUnquotedTabs(SampleText text, int skippedLines) =>
        text.Read('\t', skippedLines, out _, ignoresQuotes: true)
            is [{ Cells.Length: > 1 and var width }, ..] records
        && records.TrueForAll(record => record.Cells.Length == width);

    private static double Score(SampleText text, char candidate, int skippedLines)
    {
        var records = text.Read(candidate, skippedLines, out var malformed);
        var wide = records.Where(r => r.Cells.Length > 1).GroupBy(r => r.Cells.Length);
        var largest = wide.MaxBy(g => g.Count());
        if (largest is null)
            return 0;
        // Values like 1,5 and 2,25 under a single header are decimal numbers.
        if (
            largest.Key == 2
            && records[0].Cells.Length == 1
            && records.Skip(1).All(r => NumberText.IsNumber($"{r[0]}{candidate}{r[1]}"))
        )
            return 0;
        var share = (double)largest.Count() / (records.Count + (malformed ? 1 : 0));
        return share + (records[0].Cells.Length > 1 ? 0.5 : 0);
    }

    // Accepts space-separated numeric columns, as scientific programs write them, but not prose.
    private static bool IsAligned(List<SampleRecord> records)
    {
        if (records.Count < 2)
            return false;
        var width = records[^1].Cells.Length;
        var rows = records.Skip(1).ToList();
        if (width < 2 || records.Count(r => r.Cells.Length == width) * 10 < records.Count * 9)
            return false;
        var numbers = Enumerable
            .Range(0, width)
            .Count(c =>
                rows.All(r => NumberText.IsNumber(r[c]) || MissingWords.IsDefaultMarker(r[c]))
            );
        return numbers * 2 > width;
    }
}
