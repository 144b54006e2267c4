using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Parsing;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Reads the rows of a text file with a known layout. Not thread-safe.</summary>
internal sealed class TableFile : IDisposable
{
    private readonly DatasetSourceFile _file;
    private readonly DataOptions _options;
    private readonly TableLayout _layout;
    private readonly TextReader _text;
    private readonly RecordReader _reader;
    private readonly HashSet<string> _headerNames;
    private readonly int _named;
    private bool _keepsTotals;

    public TableFile(DatasetSourceFile file, TableLayout layout, DataOptions options)
    {
        Name = file.Name;
        _file = file;
        _options = options;
        _layout = layout;
        _headerNames = new(layout.Header, StringComparer.OrdinalIgnoreCase);
        _keepsTotals = layout.KeepsTotals;
        FileLength = new FileInfo(file.Path).Length;
        _text = layout.Foreign?.Read() ?? (TextReader)new DecodedText(file, layout.Text);
        _reader = new RecordReader(_text, file.Name, layout.Separator, options.MaxRecordLength)
        {
            CountsRecordsAsLines = layout.Foreign is not null,
            IsVerbatim = layout.IsVerbatim,
            IgnoresQuotes = layout.IgnoresQuotes,
            ReturnsEmptyRecords = true,
        };
        for (var i = 0; i < layout.Names.Count; i++)
            if (layout.Names[i] is not null)
                _named = i + 1;
        _reader.SkipLines(layout.SkippedLines);
    }

    public string Name { get; }

    /// <summary>The line, from 1, on which the current row begins.</summary>
    public long Line => _reader.Line;

    public long FileLength { get; }

    /// <summary>The bytes read so far; 0 for a file converted from another format.</summary>
    public long FilePosition => (_text as DecodedText)?.FilePosition ?? 0;

    /// <summary>An unquoted, trimmed cell of the current row by file column index, valid until the next read.</summary>
    public ReadOnlySpan<char> this[int column] =>
        column < _reader.Count ? _reader[column] : default;

    /// <summary>The row's first non-empty cell.</summary>
    public ReadOnlySpan<char> Label
    {
        get
        {
            var column = 0;
            while (column < _reader.Count - 1 && _reader[column].IsEmpty)
                column++;
            return _reader[column];
        }
    }

    /// <summary>The line at which trailing totals rows start, once reached; otherwise 0. Totals rows are not data.</summary>
    public long SumsLine { get; private set; }

    /// <summary>The number of rows without any value that were skipped so far, and the line of the first.</summary>
    public (long Count, long FirstLine) SkippedRows { get; private set; }

    /// <summary>The number of repeated headers that were skipped so far, and the line of the first.</summary>
    public (long Count, long FirstLine) RepeatedHeaders { get; private set; }

    /// <summary>Whether the header's names have spaces around them, as in a file whose columns are aligned.</summary>
    public bool HasPaddedHeader { get; private set; }

    /// <inheritdoc cref="RecordReader.Untrimmed"/>
    public ReadOnlySpan<char> Untrimmed(int column) =>
        column < _reader.Count ? _reader.Untrimmed(column) : default;

    /// <inheritdoc cref="RecordReader.IsIndented"/>
    public bool IsIndented(int column) => column < _reader.Count && _reader.IsIndented(column);

    public bool IsQuoted(int column) => column < _reader.Count && _reader.IsQuoted(column);

    /// <summary>Goes to the next row; false at the end.</summary>
    public bool Read()
    {
        do if (SumsLine > 0 || !_reader.Read())
            return false;
        while (SkipIfHeader() || IsFence() || SkipIfEmpty());
        if (_reader.Count != _layout.Names.Count)
            CheckCount();
        return _keepsTotals || !TotalsRow.IsNamed(Label) || !IsSums();
    }

    public void Dispose()
    {
        _reader.Dispose();
        _text.Dispose();
    }

    /// <summary>Skips the lines before the first row, and the headers of files that were joined.</summary>
    private bool SkipIfHeader()
    {
        if (Line < _layout.FirstLine)
        {
            HasPaddedHeader |=
                HasHeaderNames()
                && Enumerable
                    .Range(0, _reader.Count)
                    .Any(i => IsIndented(i) || Untrimmed(i).Length > this[i].Length);
            return true;
        }

        if (!HasHeaderNames())
            return false;

        if (
            _layout
                .Header.Where(
                    (name, i) => !_reader[i].Trim().Equals(name, StringComparison.OrdinalIgnoreCase)
                )
                .Any()
        )
            throw new InvalidInputException(
                Invariant(
                    $"{Name}, line {Line}: this line repeats the header's names in another order. Import the joined files as separate files instead."
                )
            );

        RepeatedHeaders = (
            RepeatedHeaders.Count + 1,
            RepeatedHeaders.Count == 0 ? Line : RepeatedHeaders.FirstLine
        );
        return true;
    }

    private bool HasHeaderNames()
    {
        if (_reader.Count != _layout.Header.Count)
            return false;

        // Nearly every row is ruled out by its first cell.
        for (var i = 0; i < _reader.Count; i++)
        {
            if (!_headerNames.GetAlternateLookup<ReadOnlySpan<char>>().Contains(_reader[i].Trim()))
                return false;
        }

        return _headerNames.SetEquals(
            Enumerable.Range(0, _reader.Count).Select(i => _reader[i].Trim().ToString())
        );
    }

    private bool SkipIfEmpty()
    {
        if (!_reader.IsEmpty)
            return false;

        var isBlankLine = _reader.Count == 1;
        if (_layout.KeepsEmptyRows && !isBlankLine && _reader.Count >= _named)
            return false;

        // A blank line can stand for missing values only in a workbook, or in a text file with one column.
        var mayBeRow =
            !isBlankLine
            || (!_layout.HasRecords && (_layout.Foreign is not null || _layout.Names.Count == 1));
        if (mayBeRow)
            SkippedRows = (
                SkippedRows.Count + 1,
                SkippedRows.Count == 0 ? Line : SkippedRows.FirstLine
            );
        return true;
    }

    // Search only once, since rows in the middle may have the same label.
    private bool IsSums()
    {
        _keepsTotals = true;
        var sums = TotalsRow.Find(
            () =>
                new TableFile(
                    _file,
                    _layout with
                    {
                        KeepsTotals = true,
                        KeepsEmptyRows = false,
                    },
                    _options
                ),
            _layout.Names.Count
        );
        if (sums == Line)
            SumsLine = sums;
        return sums == Line;
    }

    // A code fence ends a table copied from a chat or Markdown.
    private bool IsFence() =>
        _reader.Count == 1 && _layout.Names.Count > 1 && _reader[0].StartsWith("```");

    // Ignore trailing separators.
    private void CheckCount()
    {
        var count = _reader.Count;
        while (count > _layout.Names.Count && _reader[count - 1].IsEmpty)
            count--;
        if (count > _layout.Names.Count || count < _named)
            throw new InvalidInputException(
                Invariant(
                    $"{Name}, line {Line}: expected {_named} fields as in the {(_layout.HasHeader ? "header" : "first rows")}, got {count}."
                )
            );
    }
}
