using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Parsing;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Summarizes how a table was parsed.</summary>
internal sealed class TableImportSummary(
    TextTable table,
    IReadOnlyList<ColumnReading> readings,
    IReadOnlyList<CellReader> cells
)
{
    private const int MaxColumns = 12;
    private const int MaxNotes = 10;

    /// <summary>Rows read so far.</summary>
    public long Rows { get; set; }

    /// <summary>The last row's first string and line number.</summary>
    public (string? Label, long Line) Last { get; set; }

    /// <summary>Describes the file, its columns, and anything skipped or assumed.</summary>
    public IReadOnlyList<string> ToSentences()
    {
        var kept = Enumerable
            .Range(0, readings.Count)
            .Where(c => readings[c] is { IsLeftOut: false, IsProtected: false })
            .Where(c => table.Names[c] != SplitPolicy.TransientKey)
            .ToList();
        // For a wide table, show further columns only if they have a note.
        var shown = kept.Where((c, i) => i < MaxColumns || readings[c].Note is not null)
            .Take(MaxColumns + MaxNotes)
            .ToList();
        if (kept.Count == shown.Count + 1)
            shown = kept;
        var columns = shown.GroupBy(Kind).SelectMany(Columns).ToList();
        if (kept.Count > shown.Count)
            columns.Add($"and {Plurals.Count(kept.Count - shown.Count, "more column")}");
        return
        [
            string.Join("; ", File()),
            .. columns.Count > 0 ? [string.Join("; ", columns)] : Array.Empty<string>(),
            .. RoundedNumbers(kept),
            .. Notes(kept).Take(MaxNotes),
        ];
    }

    private IEnumerable<string> File()
    {
        yield return $"{Count(Rows)} {(Rows == 1 ? "row" : "rows")}";
        var separator = table.Layout.Separator;
        if (separator is not (',' or RecordReader.None))
            yield return $"separated by {SeparatorFinder.ToWords(separator)}";
        if (readings.Any(r => IsNumeric(r) && r is { IsMarkSettled: true, Mark: NumberText.Comma }))
            yield return "decimal comma";
        if (!table.Layout.Text.IsUtf8)
            yield return $"encoded as {table.Layout.Text.Name}";
    }

    // List columns without notes together.
    private IEnumerable<string> Columns(IGrouping<string, int> kind)
    {
        var plain = kind.Where(c => cells[c].Missing == 0 && readings[c].Note is null)
            .Select(c => $"'{table.Names[c]}'")
            .ToList();
        if (plain is [var only])
            yield return $"{only} is {kind.Key}";
        else if (plain is [.. var first, var last])
            yield return $"{string.Join(", ", first)} and {last} are each {kind.Key}";
        foreach (var c in kind)
        {
            var note = readings[c].Note;
            var missing = cells[c].Missing;
            if (note is null && missing == 0)
                continue;
            yield return $"'{table.Names[c]}' is {kind.Key}{(note is null ? "" : $", {note}")}{(missing == 0 ? "" : $", {Count(missing)} missing")}";
        }
    }

    private string Kind(int column) =>
        readings[column].Kind switch
        {
            ColumnKind.Number => "a number",
            ColumnKind.Integer => "an integer",
            ColumnKind.Boolean => readings[column].TruthWords is [var no, var yes]
                ? $"a boolean ('{yes}' or '{no}')"
                : "a boolean",
            ColumnKind.Date => "a date",
            ColumnKind.Tensor => "a list of numbers",
            _ => "text",
        };

    private IEnumerable<string> RoundedNumbers(List<int> kept)
    {
        var rounded = kept.FindAll(c => cells[c].RoundedNumber is not null);
        if (rounded is not [var first, ..])
            yield break;

        var name = table.Names[first];
        var others =
            rounded.Count == 1 ? "" : $" and {Plurals.Count(rounded.Count - 1, "more column")}";
        yield return $"numbers in '{name}'{others} have more digits than a 64-bit float ({cells[first].RoundedNumber}) and were rounded, so distinct values can become equal; --column {name}=text keeps the digits";
    }

    private IEnumerable<string> Notes(List<int> kept)
    {
        foreach (var note in table.Notes())
            yield return note;
        if (Last is ({ } label, var line) && TotalsRow.IsNamed(label))
            yield return Invariant(
                $"line {line} is labeled '{label}' and was imported as a row; delete it from the file if it is a totals row"
            );
        for (var c = 0; c < readings.Count; c++)
            if (readings[c] is { IsLeftOut: true } && !table.IsUnnamed(c))
                yield return $"'{table.Names[c]}' was skipped: it holds lists, and the dataset has no such column";
            else if (readings[c].IsLeftOut && table.GetEvidence(c).Values > 0)
                yield return Invariant($"column {c + 1} is an unnamed row index and was skipped");
            else if (!readings[c].IsLeftOut && table.IsUnnamed(c))
                yield return Invariant(
                    $"column {c + 1} has no header and was named '{table.Names[c]}'"
                );
        foreach (var c in kept.Where(c => readings[c].RemovesGuards))
            yield return $"the apostrophes that escape spreadsheet formulas in '{table.Names[c]}' were removed (set format=csv to keep them)";
        foreach (var c in kept.Where(c => cells[c].Spaced > 0))
            yield return $"'{table.Names[c]}' has leading or trailing spaces inside quotes {FormatOccurrences(cells[c].Spaced)} ('{cells[c].SpacedText}'); they are kept, but categories and keys ignore them";
        foreach (var c in kept.Where(c => !table.IsPadded && cells[c].Trimmed.Count > 0))
            yield return $"the spaces around unquoted values of '{table.Names[c]}' were removed {FormatOccurrences(cells[c].Trimmed.Count)} ('{cells[c].Trimmed.First}'); quote the values to keep them";
        foreach (var c in kept)
            if (cells[c].MergedNumbers is var (first, second))
                yield return $"{first} and {second} in '{table.Names[c]}' are the same number; if they are versions or codes, import the column with --column {table.Names[c]}=text";
        foreach (var c in kept.Where(c => readings[c].Kind == ColumnKind.Text))
            if (cells[c].MissingText is { } word)
                yield return $"'{word}' in '{table.Names[c]}' was treated as missing {FormatOccurrences(cells[c].MissingTexts)} (set keep-words=true to keep it as text)";
            else if (
                (
                    readings[c].KeepsNa && table.GetEvidence(c).HasNa
                        ? MissingWords.Na
                        : table.GetEvidence(c).KeptWord
                ) is
                { } value
            )
                yield return $"'{value}' in '{table.Names[c]}' was kept as text (set missing='{value}' to treat it as missing)";
    }

    private static string FormatOccurrences(long count) =>
        count == 1 ? "once" : $"{Count(count)} times";

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static bool IsNumeric(ColumnReading reading) =>
        reading.Kind is ColumnKind.Number or ColumnKind.Integer;
}
