using System.Globalization;
using System.Xml;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>Reads a sheet's non-empty rows sequentially. Not thread-safe.</summary>
/// <param name="markup">The sheet's part.</param>
/// <param name="place">The workbook and sheet, for messages.</param>
/// <param name="texts">The workbook's shared strings.</param>
/// <param name="values">Turns numbers into text.</param>
/// <param name="merged">The vertically merged ranges, whose value is repeated in each row.</param>
internal sealed class SheetReader(
    XmlReader markup,
    string place,
    IReadOnlyList<string> texts,
    SheetNumbers values,
    IReadOnlyList<MergedRows> merged
) : IDisposable
{
    /// <summary>Excel's row limit.</summary>
    public const int MaxRows = 1_048_576;

    /// <summary>Excel's column limit.</summary>
    public const int MaxColumns = 16_384;

    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private readonly List<SheetCell> _cells = [];
    private readonly Dictionary<int, (MergedRows Rows, SheetCell Cell)> _open = [];
    private int _nextMerged;
    private int _nextColumn;

    /// <summary>The current row, from 1.</summary>
    public int Row { get; private set; }

    /// <summary>The current row's cells, up to the last non-empty one.</summary>
    public IReadOnlyList<SheetCell> Cells => _cells;

    /// <summary>The vertically merged ranges, which the file lists after the last row.</summary>
    public List<MergedRows> Merged { get; } = [];

    /// <summary>The results of the formulas that were read so far.</summary>
    public FormulaResults Formulas { get; } = new();

    /// <summary>Goes to the next row; false at the end.</summary>
    public bool Read()
    {
        try
        {
            return TryRead();
        }
        catch (Exception e) when (Workbook.IsFromFile(e))
        {
            throw Damaged($"invalid XML ({e.Message})");
        }
    }

    public void Dispose() => markup.Dispose();

    /// <summary>The error for a formula cell without a real result.</summary>
    public InvalidInputException NeverComputed(int column, int row) =>
        new(
            Invariant(
                $"{place}, cell {NameOf(column)}{row}: expected a value, got a formula that was never computed; open the workbook in a spreadsheet program, recalculate and save it, and import it again."
            )
        );

    private bool TryRead()
    {
        while (markup.Read())
        {
            if (markup.NodeType != XmlNodeType.Element)
                continue;
            if (markup.LocalName == "row")
            {
                ReadRow();
                return true;
            }
            if (markup.LocalName == "mergeCell")
                AddMerged(markup.GetAttribute("ref") ?? "");
        }
        return false;
    }

    private void ReadRow()
    {
        var row = int.TryParse(
            markup.GetAttribute("r"),
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : Row + 1;
        if (row <= Row || row > MaxRows)
            throw Damaged(Invariant($"row {row} appears after row {Row}"));
        Row = row;
        _cells.Clear();
        _nextColumn = 0;
        if (!markup.IsEmptyElement)
        {
            var depth = markup.Depth;
            while (markup.Read() && markup.Depth > depth)
                if (markup.NodeType == XmlNodeType.Element && markup.LocalName == "c")
                    ReadCell();
        }
        Fill();
    }

    private void ReadCell()
    {
        var column = ColumnOf(markup.GetAttribute("r")) ?? _nextColumn;
        if (column < _nextColumn || column >= MaxColumns)
            throw Damaged(
                Invariant($"cell {NameOf(column)}{Row} appears after column {_nextColumn}")
            );
        _nextColumn = column + 1;
        var cell = ReadValue(column);
        if (cell.Text is not { Length: > 0 })
            return;
        while (_cells.Count < column)
            _cells.Add(default);
        _cells.Add(cell);
    }

    private SheetCell ReadValue(int column)
    {
        var type = markup.GetAttribute("t");
        var style = int.TryParse(
            markup.GetAttribute("s"),
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : 0;
        if (markup.IsEmptyElement)
            return default;
        string? value = null;
        var isFormula = false;
        var depth = markup.Depth;
        while (markup.Read() && markup.Depth > depth)
        {
            if (markup.NodeType != XmlNodeType.Element)
                continue;
            switch (markup.LocalName)
            {
                case "v":
                    value = WorkbookSharedStrings.Content(markup);
                    break;
                case "is":
                    return Finish(depth, new SheetCell(WorkbookSharedStrings.ReadText(markup)));
                case "f":
                    isFormula = true;
                    WorkbookSharedStrings.Content(markup);
                    break;
                default:
                    break;
            }
        }
        if (isFormula)
        {
            // Only a formula of type string can have an empty result.
            if (value is null || (value.Length == 0 && type != "str"))
                throw NeverComputed(column, Row);
            Formulas.Add(column, Row, value);
        }
        return value is null ? default : Typed(type, value, style);
    }

    private SheetCell Finish(int depth, SheetCell cell)
    {
        while (markup.Depth > depth && markup.Read()) { }
        return cell;
    }

    private SheetCell Typed(string? type, string value, int style) =>
        type switch
        {
            "s" => int.TryParse(value, CultureInfo.InvariantCulture, out var text)
            && text >= 0
            && text < texts.Count
                ? new SheetCell(texts[text])
                : throw Damaged(
                    $"a cell refers to shared string {value}, but there are only {texts.Count}"
                ),
            "str" => new SheetCell(value),
            "b" => new SheetCell(value.Trim() is "1" or "true" ? "true" : "false"),
            // Every error cell is a missing value.
            "e" => new SheetCell("#N/A"),
            "d" => new SheetCell(
                DatasetDates.TryParse(value, out var date) ? DatasetDates.Format(date) : value
            ),
            _ => double.TryParse(
                value,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var number
            )
                ? values.Of(number, style)
                : new SheetCell(value),
        };

    // The file stores a merged range's value only in its first cell, but it applies to every row.
    private void Fill()
    {
        foreach (var (column, open) in _open.ToArray())
            if (open.Rows.Last < Row)
                _open.Remove(column);
            else if (_cells.Count > 0)
                Put(column, open.Cell);
        for (; _nextMerged < merged.Count && merged[_nextMerged].First <= Row; _nextMerged++)
        {
            var rows = merged[_nextMerged];
            if (rows.First == Row && rows.Column < _cells.Count)
                _open[rows.Column] = (rows, _cells[rows.Column]);
        }
    }

    private void AddMerged(string cells)
    {
        if (
            cells.Split(':') is [var from, var to]
            && ColumnOf(from) is { } column
            && column == ColumnOf(to)
            && int.TryParse(
                from.AsSpan().TrimStart(Letters),
                CultureInfo.InvariantCulture,
                out var first
            )
            && int.TryParse(
                to.AsSpan().TrimStart(Letters),
                CultureInfo.InvariantCulture,
                out var last
            )
        )
            Merged.Add(new MergedRows(column, first, last));
    }

    private void Put(int column, SheetCell cell)
    {
        while (_cells.Count <= column)
            _cells.Add(default);
        if (_cells[column].Text is null)
            _cells[column] = cell;
    }

    private InvalidInputException Damaged(string got) =>
        new($"{place}: the sheet is corrupt: {got}. Open the workbook and save it again.");

    /// <summary>Returns the zero-based column of a cell reference such as <c>AB12</c>; null if it has none.</summary>
    public static int? ColumnOf(ReadOnlySpan<char> cell)
    {
        var column = 0;
        foreach (var letter in cell)
        {
            if (letter is < 'A' or > 'Z' || column > MaxColumns)
                break;
            column = (column * 26) + letter - 'A' + 1;
        }
        return column == 0 ? null : column - 1;
    }

    private static string NameOf(int column) =>
        column < 26
            ? $"{(char)('A' + column)}"
            : NameOf((column / 26) - 1) + (char)('A' + (column % 26));
}
