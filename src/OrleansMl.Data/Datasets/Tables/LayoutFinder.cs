using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Parsing;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Detects a text file's layout from its start. Explicit options take precedence.</summary>
internal static class LayoutFinder
{
    /// <param name="expected">The expected column names.</param>
    public static TableLayout Find(
        DatasetSourceFile file,
        TableOptions options,
        IReadOnlyList<string> expected,
        DataOptions limits
    )
    {
        if (options.SkipLines is < 0)
            throw new InvalidInputException(
                Invariant($"The option 'skip-lines' must be 0 or more, got {options.SkipLines}.")
            );
        var foreign = FileFormats.Open(file, options, limits);
        if (foreign?.Names is { } known)
            return Named(foreign, known);
        var form = foreign is null ? FileEncoding.Of(file, options.Encoding) : FileEncoding.Utf8;
        var text = new SampleText(
            file.Name,
            foreign is null ? new DecodedText(file, form) : foreign.Read()
        );
        var skipped = options.SkipLines ?? 0;
        var named = foreign is null ? SeparatorFinder.OfLine(text.Line(skipped)) : null;
        if (named is not null)
            skipped++;
        var separator =
            foreign is not null ? RecordText.Separator
            : options.Separator is { } asked ? SeparatorFinder.Parse(asked)
            : named ?? SeparatorFinder.Find(text, skipped);
        var quoteLine =
            separator == '\t' ? new UnescapedQuotes(file, form, skipped, limits).FindLine() : null;
        var records = text.Read(separator, skipped, out _, ignoresQuotes: quoteLine is not null);
        if (records.Count == 0)
            throw foreign is null
                ? Empty(file, form, separator, skipped)
                : new InvalidInputException($"{file.Name}: expected a table, got no rows.");
        // Joined files repeat their header, which would make every column look like text.
        var first = records[0].Cells;
        if (
            options is { Header: not false, Names: null }
            && first.Length > 1
            && !first.Any(cell => NumberText.IsNumber(cell))
        )
            records =
            [
                records[0],
                .. records.Skip(1).Where(record => !record.Cells.SequenceEqual(first)),
            ];

        var finder = new HeaderFinder(records);
        finder.Find(options, expected);
        var names = Names(file.Name, records, finder, options);
        if (foreign is null && separator == ',')
            names = Array.ConvertAll(names, name =>
                name is null ? null : CsvText.RemoveGuard(name).ToString()
            );
        return new TableLayout
        {
            Text = form,
            Foreign = foreign,
            Separator = separator,
            IgnoresQuotes = quoteLine is not null,
            SkippedLines = skipped,
            // The sample omits empty records, and the first row may be one.
            FirstLine = finder.FirstRow == 0 ? 1 : records[finder.FirstRow - 1].Line + 1,
            Names = names,
            HasHeader = finder.Header >= 0,
            Header =
                finder.Header >= 0 && records[finder.Header].Filled > 1
                    ? records[finder.Header].Cells
                    : [],
            Notes = [.. foreign?.Notes ?? [], .. Notes(records, finder, options, names, quoteLine)],
        };
    }

    private static TableLayout Named(IForeignTable foreign, IReadOnlyList<string> names) =>
        new()
        {
            Text = FileEncoding.Utf8,
            Foreign = foreign,
            Separator = RecordText.Separator,
            SkippedLines = 0,
            FirstLine = 1,
            Names = names,
            HasHeader = true,
            Notes = [.. foreign.Notes],
        };

    // The first record is unreadable; read it again to get the error.
    private static InvalidInputException Empty(
        DatasetSourceFile file,
        FileEncoding form,
        char separator,
        int skipped
    )
    {
        using var reader = new RecordReader(
            new DecodedText(file, form),
            file.Name,
            separator,
            SampleText.LongestRecord
        );
        reader.SkipLines(skipped);
        return reader.TryRead(out var problem) is null
            ? new InvalidInputException(problem!)
            : new InvalidInputException(
                $"{file.Name}: expected a header line with the column names, got an empty file."
            );
    }

    private static string?[] Names(
        string file,
        List<SampleRecord> records,
        HeaderFinder finder,
        TableOptions options
    )
    {
        if (options.Names is { } given)
        {
            var width =
                finder.FirstRow < records.Count
                    ? records[finder.FirstRow].Cells.Length
                    : given.Count;
            if (given.Count > width || given.Any(string.IsNullOrWhiteSpace))
                throw new InvalidInputException(
                    Invariant(
                        $"{file}: the option 'names' takes up to {width} names, one per column. Got {given.Count}{(given.Any(string.IsNullOrWhiteSpace) ? ", including an empty name" : "")}."
                    )
                );
            CheckDiffer(file, 0, [.. given]);
            return [.. given, .. new string?[width - given.Count]];
        }
        if (finder.Header < 0)
        {
            var width = records.Skip(finder.FirstRow).Max(r => r.Cells.Length);
            return [.. Enumerable.Range(1, width).Select(c => Invariant($"column_{c}"))];
        }
        var header = records[finder.Header];
        string?[] names =
        [
            .. finder.LacksFirstName ? [null] : Array.Empty<string?>(),
            .. header.Cells.Select(n => n.Length == 0 ? null : n),
        ];
        CheckDiffer(file, header.Line, names);
        return names;
    }

    private static void CheckDiffer(string file, long line, string?[] names)
    {
        var seen = new Dictionary<string, int>();
        for (var i = 0; i < names.Length; i++)
            if (names[i] is { } name && !seen.TryAdd(name, i))
                throw new InvalidInputException(
                    Invariant(
                        $"{file}{(line > 0 ? Invariant($", line {line}") : "")}: columns {seen[name] + 1} and {i + 1} are both named '{name}'. Column names must be unique."
                    )
                );
    }

    private static IEnumerable<string> Notes(
        List<SampleRecord> records,
        HeaderFinder finder,
        TableOptions options,
        string?[] names,
        long? quoteLine
    )
    {
        if (quoteLine is not null)
            yield return Invariant(
                $"quotes were kept as part of the values, because line {quoteLine} has an unescaped one"
            );

        var first = finder.Header < 0 ? finder.FirstRow : finder.Header;
        if (first > 0)
            yield return first == 1
                ? Invariant(
                    $"line {records[0].Line} ({Quote(records[0])}) precedes the table and was skipped"
                )
                : Invariant(
                    $"lines {records[0].Line} to {records[first - 1].Line} precede the table and were skipped"
                );
        if (finder.HasUnits)
            yield return Invariant(
                $"line {records[finder.Header + 1].Line} contains units ({Quote(records[finder.Header + 1])}) and was skipped"
            );
        if (finder.Header < 0 && options.Names is null)
            yield return $"no header was found, so the columns are named {names[0]} to {names[^1]} (set names=… to name them, or header=true if the first line is a header)";
    }

    private static string Quote(SampleRecord record) =>
        $"'{CellPlace.Shorten(string.Join(' ', record.Cells).Trim())}'";
}
