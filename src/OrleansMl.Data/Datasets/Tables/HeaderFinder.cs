using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Finds the header among a table's first records, along with any title above it and units below it.</summary>
internal sealed class HeaderFinder
{
    private const int MaxNotes = 50;
    private const int LongestUnit = 15;

    private readonly List<SampleRecord> _records;
    private readonly int _width;

    public HeaderFinder(List<SampleRecord> records)
    {
        _records = records;
        _width = records.GroupBy(r => r.Cells.Length).MaxBy(g => g.Count())?.Key ?? 0;
    }

    /// <summary>The index of the header record; -1 if there is none.</summary>
    public int Header { get; private set; } = -1;

    /// <summary>The index of the first data row; the record count if the sample has none.</summary>
    public int FirstRow { get; private set; }

    /// <summary>Whether a units line follows the header.</summary>
    public bool HasUnits { get; private set; }

    /// <summary>Whether the header omits the first column, as R does for tables with row names.</summary>
    public bool LacksFirstName { get; private set; }

    /// <param name="expected">The expected column names.</param>
    public void Find(TableOptions options, IReadOnlyList<string> expected)
    {
        var hasHeader = options.Header ?? (options.Names is null ? null : false);
        var first = options.SkipLines is null ? FirstOfTable() : 0;
        if (hasHeader != false && Known(expected) is { } known)
        {
            first = known;
            hasHeader = true;
        }
        if (hasHeader ?? IsHeader(first))
            Header = first;
        FirstRow = Header < 0 ? first : first + 1;
        if (Header < 0)
            return;
        HasUnits = IsUnits(FirstRow);
        if (HasUnits)
            FirstRow++;
        LacksFirstName = _width > 2 && _records[Header].Cells.Length == _width - 1 && HasRowNames();
    }

    // A line that contains most of the expected names is the header.
    private int? Known(IReadOnlyList<string> expected)
    {
        if (expected.Count == 0)
            return null;
        var names = expected.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var best = _records
            .Take(MaxNotes)
            .Select((r, i) => (Matches: r.Cells.Count(names.Contains), Index: i))
            .MaxBy(found => found.Matches);
        return best.Matches > 1 || (best.Matches == 1 && IsHeader(best.Index)) ? best.Index : null;
    }

    // Titles and notes fill few cells of a table's width; a note with separators in it begins with '#'.
    private int FirstOfTable()
    {
        for (var i = 0; i < Math.Min(MaxNotes, _records.Count - 1); i++)
        {
            var record = _records[i];
            var isSparse =
                record.Filled * 2 < _width
                || (_width == 2 && record.Cells.Length == 1 && IsHeader(i + 1))
                || (_width == 2 && record.Filled == 1 && record[0].Length > 0 && IsClear(i + 1));
            // A row of group headings has more empty cells than the header below it.
            var isAbove = record[0].StartsWith('#') || record.Filled < _records[i + 1].Filled;
            if (!isSparse && !(isAbove && IsClear(i + 1)))
                return i;
        }
        return 0;
    }

    private bool IsHeader(int at)
    {
        var (named, alike) = Compare(at);
        if (alike == 0)
            return named > 0 || !Recurs(at);
        return at + 1 < _records.Count
            && AreNames(_records[at], named)
            && !AreNames(_records[at + 1], 0);
    }

    private bool IsClear(int at) => Compare(at) is (> 0, 0);

    // Counts the record's words and typed values in columns that have typed values below.
    private (int Named, int Alike) Compare(int at)
    {
        var header = _records[at];
        var typed = Typed(at);
        var named = 0;
        var alike = 0;
        for (var c = 0; c < _width; c++)
        {
            if (!typed[c] || MissingWords.IsDefaultMarker(header[c]))
                continue;
            if (IsValue(header[c]))
                alike++;
            else
                named++;
        }
        return (named, alike);
    }

    // Finds the columns that hold numbers, dates or booleans below a record.
    private bool[] Typed(int at)
    {
        var typed = new bool[_width];
        for (var c = 0; c < _width; c++)
        {
            var values = 0;
            var words = 0;
            for (var r = at + 1; r < _records.Count; r++)
                if (IsValue(_records[r][c]))
                    values++;
                else if (!MissingWords.IsDefaultMarker(_records[r][c]))
                    words++;
            // A units line or a stray word does not make a column text.
            typed[c] = values > 0 && values >= words;
        }
        // With no rows below to compare with, a record containing numbers is data.
        if (at + 1 == _records.Count)
            for (var c = 0; c < _width; c++)
                typed[c] = IsValue(_records[at][c]);
        return typed;
    }

    // Values recur in their column; names do not. Free text does not recur either, so one label next to a sentence is enough.
    private bool Recurs(int at)
    {
        var filled = 0;
        var again = 0;
        for (var c = 0; c < _width; c++)
        {
            var cell = _records[at][c];
            if (cell.Length == 0)
                continue;
            filled++;
            if (_records.Skip(at + 1).Any(r => r[c] == cell))
                again++;
        }
        return again * 2 > filled
            || (again > 0 && again * 2 == filled && _records[at].Cells.Any(IsSentence));
    }

    private static bool IsSentence(string cell) =>
        cell is [.., '.' or '!' or '?'] || cell.AsSpan().Count(' ') >= 2;

    private bool IsUnits(int at)
    {
        if (at + 1 >= _records.Count)
            return false;
        var typed = Typed(at);
        var units = _records[at];
        // A rule under the header, or bracketed notes on all columns.
        if (units.Filled > 0 && (units.Cells.All(IsLine) || units.Cells.All(IsBracketed)))
            return true;
        var words = 0;
        var gaps = 0;
        for (var c = 0; c < _width; c++)
        {
            var cell = units[c];
            if (MissingWords.IsDefaultMarker(cell) || IsBracketed(cell))
                gaps++;
            else if (!typed[c] || !IsUnit(cell))
                return false;
            if (typed[c] && !MissingWords.IsDefaultMarker(cell))
                words++;
        }
        return words > 0 && (gaps > 0 || words > 1);
    }

    private static bool IsLine(string cell) => cell.AsSpan().Trim("-–—=: ").IsEmpty;

    private static bool IsBracketed(string cell) =>
        cell is ['(' or '[', .., ')' or ']'] && !IsValue(cell);

    private bool HasRowNames()
    {
        var rows = _records.Skip(FirstRow).Where(r => r.Cells.Length == _width).ToList();
        return rows.Exists(r => r[_width - 1].Length > 0)
            && rows.Select(r => r[0]).Distinct(StringComparer.Ordinal).Count() == rows.Count;
    }

    // km, °C or m/s, not "about 4".
    private static bool IsUnit(string cell) =>
        cell.Length <= LongestUnit
        && !IsValue(cell)
        && !(cell.Contains(' ') && cell.AsSpan().ContainsAnyInRange('0', '9'));

    // Numbers count as column names if they are years or sequential.
    private static bool AreNames(SampleRecord record, int words)
    {
        var numbers = new List<long>();
        foreach (var cell in record.Cells.Where(IsValue))
            if (
                long.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            )
                numbers.Add(number);
            else
                return false;
        var areYears = numbers.TrueForAll(n => n is > 1800 and < 2200);
        var countUp = numbers.Zip(numbers.Skip(1)).All(p => p.Second == p.First + 1);
        return (areYears || countUp)
            && numbers.Count + words > 1
            && numbers.Distinct().Count() == numbers.Count;
    }

    private static bool IsValue(string cell) =>
        NumberText.IsNumber(cell) || DateText.TryRead(cell, out _) || bool.TryParse(cell, out _);
}
