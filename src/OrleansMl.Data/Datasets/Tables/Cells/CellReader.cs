using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Validation;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Parses and stores one column's cells and counts missing values. Not thread-safe.</summary>
/// <param name="quotesOnlyStrings">Whether the file quotes only strings, so that a quoted "NA" is a value.</param>
/// <param name="pool">The string pool shared by all columns.</param>
internal sealed class CellReader(
    ColumnReading reading,
    MissingWords missing,
    bool quotesOnlyStrings,
    TextPool pool
)
{
    private const int LongestNumber = 40;

    // If so many long numbers of a column are printed floats, the others are too, and the check is slow.
    private const int MaxCheckedNumbers = 10_000;

    private const int MaxComparedNumbers = 500;

    private readonly Dictionary<double, string> _spellings = [];
    private readonly TensorBuilder? _tensor = reading.Kind is ColumnKind.Tensor ? new() : null;
    private int _checkedNumbers;
    private long _comparedNumbers;
    private long _values;
    private long _digits;
    private bool _keptGuards;

    /// <summary>Cells without a value so far.</summary>
    public long Missing { get; private set; }

    /// <summary>The number of missing-value markers found in a text column.</summary>
    public long MissingTexts { get; private set; }

    public string? MissingText { get; private set; }

    /// <summary>The number of strings with leading or trailing spaces inside their quotes.</summary>
    public long Spaced { get; private set; }

    public string? SpacedText { get; private set; }

    /// <summary>The number of unquoted strings that lost the spaces around them, and the first of them.</summary>
    public (long Count, string? First) Trimmed { get; private set; }

    /// <summary>Two spellings of one number, such as the versions 1.1 and 1.10.</summary>
    public (string First, string Second)? MergedNumbers { get; private set; }

    /// <summary>Whether a text column has a value that looks like a formula and is not escaped.</summary>
    private bool HasBareFormulas { get; set; }

    /// <summary>Whether the values contradict the reading's decision about apostrophes.</summary>
    public bool MisreadsGuards =>
        reading.RemovesGuards ? HasBareFormulas : _keptGuards && !HasBareFormulas;

    /// <summary>The first number with more digits than a 64-bit float keeps.</summary>
    public string? RoundedNumber { get; private set; }

    /// <summary>Why the last cell of a tensor column is no tensor.</summary>
    public string? TensorProblem => _tensor?.Problem;

    /// <summary>Whether a text column turned out to be mostly numeric.</summary>
    public bool IsMostlyNumeric =>
        reading.MayBecomeNumbers && _values > 0 && _digits * 5 > _values * 4;

    /// <summary>Stores a cell of a file's current row, or a missing value for the column -1. See the other overload.</summary>
    public bool TryStore(TableFile file, int column, ColumnBatch values, int row)
    {
        if (column < 0)
            return TryStore([], isQuoted: false, values, row);

        var cell = file[column];
        if (
            reading.Kind is ColumnKind.Text
            && file.Untrimmed(column) is var untrimmed
            && untrimmed.Length > cell.Length
            && !missing.AmongTexts(cell)
        )
        {
            if (reading.KeepsSpaces)
                cell = untrimmed;
            else
                Trimmed = (Trimmed.Count + 1, Trimmed.First ?? CellPlace.Shorten(untrimmed));
        }

        return TryStore(cell, file.IsQuoted(column), values, row);
    }

    /// <summary>Stores a cell. If it does not match the column's kind, stores it as missing and returns false.</summary>
    public bool TryStore(ReadOnlySpan<char> cell, bool isQuoted, ColumnBatch values, int row)
    {
        if (
            reading is { AcceptsBooleans: true, Kind: ColumnKind.Number or ColumnKind.Integer }
            && bool.TryParse(cell, out var flag)
        )
            cell = flag ? "1" : "0";

        if (reading.Kind != ColumnKind.Text)
            cell = cell.Trim();
        switch (reading.Kind)
        {
            case ColumnKind.Text:
                StoreText(cell, isQuoted, values, row);
                return true;
            case ColumnKind.Number:
                var isNumber = TryNumber(cell, out var number) && IsValue(cell) && !LosesCode(cell);
                values.Numbers![row] = isNumber ? number : double.NaN;
                if (isNumber)
                {
                    FindRounding(cell, number);
                    FindMerging(cell, number);
                }
                return isNumber || IsMissing(cell);
            case ColumnKind.Integer:
                var isInteger = TryInteger(cell, out values.Integers![row]) && IsValue(cell);
                values.Missing![row] = !isInteger;
                return isInteger || IsMissing(cell);
            case ColumnKind.Tensor:
                values.Tensors![row] = TensorText.Parse(cell, _tensor!);
                return values.Tensors[row] is not null || IsMissing(cell);
            case ColumnKind.Date:
                var isDate = TryDate(cell, out values.Integers![row]) && IsValue(cell);
                values.Missing![row] = !isDate;
                return isDate || IsMissing(cell);
            default:
                var isBoolean = TryBoolean(cell, out values.Booleans![row]) && IsValue(cell);
                values.Missing![row] = !isBoolean;
                return isBoolean || IsMissing(cell);
        }
    }

    /// <summary>Whether a numeric column would turn a code, such as 02345 or a phone number, into a number that nobody asked for.</summary>
    public bool LosesCode(ReadOnlySpan<char> cell)
    {
        if (reading is { IsSet: true, IsInherited: false })
            return false;
        // Months and hours are padded to two digits, so a dataset that began in October gets 01 later.
        if (reading.IsInherited && cell is ['0', _])
            return false;
        return (reading.MayHoldDottedCodes && NumberText.HasTrailingZero(cell))
            || (reading is { IsInherited: true } or { Kind: ColumnKind.Integer } && IsCode(cell));
    }

    private void FindRounding(ReadOnlySpan<char> cell, double number)
    {
        if (
            cell.Length <= SignificantDigits.AlwaysKept
            || RoundedNumber is not null
            || _checkedNumbers == MaxCheckedNumbers
        )
            return;

        _checkedNumbers++;
        if (!SignificantDigits.AreKept(cell, number))
            RoundedNumber = CellPlace.Shorten(cell);
    }

    private void FindMerging(ReadOnlySpan<char> cell, double number)
    {
        if (
            _comparedNumbers++ >= MaxComparedNumbers
            || reading.IsSet
            || double.IsInteger(number)
            || MergedNumbers is not null
        )
            return;

        if (!_spellings.TryGetValue(number, out var first))
            _spellings[number] = cell.ToString();
        else if (
            first.Length != cell.Length
            && cell.TrimEnd('0').SequenceEqual(first.AsSpan().TrimEnd('0'))
        )
            MergedNumbers = (first, cell.ToString());
    }

    private bool IsValue(ReadOnlySpan<char> cell) =>
        !cell.IsEmpty && !(missing.MayBeNumbers && missing.IsCustomMarker(cell));

    private bool IsMissing(ReadOnlySpan<char> cell)
    {
        if (!missing.AmongValues(cell))
            return false;
        Missing++;
        return true;
    }

    private void StoreText(ReadOnlySpan<char> cell, bool isQuoted, ColumnBatch values, int row)
    {
        if (
            missing.AmongTexts(cell)
            && !(isQuoted && quotesOnlyStrings && !cell.IsEmpty)
            && !(reading.KeepsNa && cell is MissingWords.Na)
        )
        {
            values.Texts![row] = null;
            Missing++;
            if (cell.IsEmpty)
                return;
            MissingTexts++;
            MissingText ??= cell.ToString();
            return;
        }
        if (CsvText.NeedsGuard(cell))
            cell = RemoveGuard(cell, isQuoted);
        _values++;
        if (char.IsAsciiDigit(cell[0]))
            _digits++;
        if (
            isQuoted
            && !reading.IsExact
            && (char.IsWhiteSpace(cell[0]) || char.IsWhiteSpace(cell[^1]))
        )
        {
            Spaced++;
            SpacedText ??= CellPlace.Shorten(cell);
        }
        values.Texts![row] = pool.Get(cell, reading.IsExact);
    }

    private ReadOnlySpan<char> RemoveGuard(ReadOnlySpan<char> cell, bool isQuoted)
    {
        var original = isQuoted ? CsvText.RemoveGuard(cell) : cell;
        HasBareFormulas |= original.Length == cell.Length;
        _keptGuards |= original.Length < cell.Length;
        return reading.RemovesGuards ? original : cell;
    }

    // The unit is optional if the kind was set explicitly.
    private bool TakesUnit(ref ReadOnlySpan<char> cell, out ReadOnlySpan<char> unit)
    {
        unit = reading.Unit;
        if (reading.Unit is null)
            return true;
        if (!UnitText.TryPart(cell, out var number, out var own))
            return reading.IsSet;
        cell = number;
        unit = own;
        return reading.IsSet || UnitConversion.AreSame(own, reading.Unit);
    }

    private bool TryNumber(ReadOnlySpan<char> cell, out double value)
    {
        value = 0;
        if (!TakesUnit(ref cell, out var unit))
            return false;
        if (!reading.IsMarkSettled && cell.IndexOfAny(NumberText.Point, NumberText.Comma) >= 0)
            return false;
        if (
            !(reading.Sign is null && TryPlain(cell, out value))
            && !(NumberText.TryParse(cell, reading.Mark, out value, out var sign) && FitsSign(sign))
        )
            return false;

        value = UnitConversion.Convert(value, unit, reading.Unit) ?? double.NaN;
        return double.IsFinite(value);
    }

    // Fast path for plain numbers with either decimal mark. Covers nearly all cells at a third of the cost.
    private bool TryPlain(ReadOnlySpan<char> cell, out double value)
    {
        const NumberStyles styles =
            NumberStyles.AllowLeadingSign
            | NumberStyles.AllowDecimalPoint
            | NumberStyles.AllowExponent;
        if (reading.Mark == NumberText.Point)
            return double.TryParse(cell, styles, CultureInfo.InvariantCulture, out value)
                && double.IsFinite(value);
        value = 0;
        if (cell.Length > LongestNumber || cell.Contains(NumberText.Point))
            return false;
        Span<char> plain = stackalloc char[LongestNumber];
        cell.Replace(plain, NumberText.Comma, NumberText.Point);
        return double.TryParse(
                plain[..cell.Length],
                styles,
                CultureInfo.InvariantCulture,
                out value
            ) && double.IsFinite(value);
    }

    private bool TryInteger(ReadOnlySpan<char> cell, out long value)
    {
        value = 0;
        var written = cell;
        if (!TakesUnit(ref cell, out var unit))
            return false;
        if (!UnitConversion.AreSame(unit, reading.Unit))
        {
            var isInteger =
                TryNumber(written, out var converted)
                && double.IsInteger(converted)
                && Math.Abs(converted) < long.MaxValue;
            value = (long)converted;
            return isInteger;
        }

        if (
            reading.Sign is null
            && long.TryParse(
                cell,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out value
            )
        )
            return !LosesCode(cell);
        if (!reading.IsMarkSettled && cell.IndexOfAny(NumberText.Point, NumberText.Comma) >= 0)
            return false;
        return NumberText.TryParse(cell, reading.Mark, out value, out var sign)
            && FitsSign(sign)
            && !LosesCode(cell);
    }

    // Percents are all percents; of amounts, some may lack the currency. A conflict after the first rows makes the import inspect all rows.
    private bool FitsSign(string? sign) =>
        sign is null
            ? reading.Sign != NumberText.Percent || reading.IsDeclared
            : UnitConversion.AreSame(sign, reading.Sign);

    private bool IsCode(ReadOnlySpan<char> cell) =>
        (cell.TrimStart("+-") is ['0', _, ..] digits && !digits.ContainsAnyExceptInRange('0', '9'))
        || (!reading.HasSignedNumbers && NumberText.IsPhoneNumber(cell));

    private bool TryDate(ReadOnlySpan<char> cell, out long value)
    {
        value = 0;
        if (reading.Periods?.Read(cell.ToString()) is { } start)
        {
            value = start;
            return true;
        }
        if (
            !DateText.TryRead(cell, out var date)
            || date.Offset != (reading.UtcOffset ?? date.Offset)
        )
            return false;
        if (
            date.ShortYear is { } year
            && DateCell.YearOf(year, reading.LastYear) > reading.LastSettledYear
        )
            return false;
        date = date.Until(reading.LastYear);
        if (!reading.IsOrderSettled && date.DayFirst != date.MonthFirst)
            return false;
        var known = reading.IsDayFirst ? date.DayFirst : date.MonthFirst;
        value = known ?? 0;
        return known is not null;
    }

    private bool TryBoolean(ReadOnlySpan<char> cell, out bool value)
    {
        if (reading.IsSet)
            return BooleanWords.TryParse(cell, out value);
        if (reading.TruthWords is not [var no, var yes])
            return bool.TryParse(cell, out value);
        value = cell.Equals(yes, StringComparison.OrdinalIgnoreCase);
        return value || cell.Equals(no, StringComparison.OrdinalIgnoreCase);
    }
}
