using System.Buffers;
using System.Globalization;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Validation;
using OrleansMl.Data.Datasets.Tables.Cells;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Accumulates evidence of a column's type one cell at a time, in little memory. The type is decided afterwards.</summary>
internal sealed class ColumnTypeEvidence
{
    private const int DigitsOfLong = 19;
    private const int PhonesPerPlaceholder = 9;
    private const int LongestAbbreviation = 5;
    private const int LongestName = 40;
    private const int SentenceSpaces = 3;

    private static readonly SearchValues<char> CodeLetters = SearchValues.Create(
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-/_#."
    );

    private static readonly SearchValues<char> RangeLetters = SearchValues.Create("0123456789-–% ");

    private readonly Dictionary<int, CellPlace> _shortYears = [];
    private int _mostDigits;
    private bool _hasGuards;
    private long _next = long.MinValue;
    private long _phones;
    private long _lists;
    private long _otherSigned;
    private CellPlace? _firstPhone;
    private string? _unit;
    private ColumnTypeEvidence? _measures;

    /// <summary>The number of non-empty cells, excluding numeric missing-value markers.</summary>
    public long Values { get; private set; }

    /// <summary>The number of cells with a missing-value marker.</summary>
    public long Words { get; private set; }

    /// <summary>The first marker that would be a real value in a text column.</summary>
    public string? KeptWord { get; private set; }

    /// <summary>Whether any cell is exactly NA.</summary>
    public bool HasNa { get; private set; }

    /// <summary>Whether all values are short and in capitals, like NO and EMEA.</summary>
    public bool AreAbbreviations { get; private set; } = true;

    /// <summary>Whether all values have two characters.</summary>
    public bool HaveTwoLetters { get; private set; } = true;

    /// <summary>Whether any value is not in quotes.</summary>
    public bool HasUnquoted { get; private set; }

    /// <summary>Whether any value looks like a formula and lacks the apostrophe that our CSV files put in front.</summary>
    public bool HasBareFormulas { get; private set; }

    /// <summary>Whether some values look like formulas, and all of those are escaped as in our CSV files.</summary>
    public bool HasGuards => _hasGuards && !HasBareFormulas;

    /// <summary>The largest magnitude of the numbers: exact up to 1, and to a power of ten beyond.</summary>
    public double Largest { get; private set; }

    /// <summary>The first date of each two-digit year.</summary>
    public IReadOnlyDictionary<int, CellPlace> ShortYears => _shortYears;

    /// <summary>The first number such as 1.10, whose last digit a number would lose.</summary>
    public CellPlace? TrailingZero { get; private set; }

    /// <summary>The number of cells that parse with a decimal point.</summary>
    public long NumbersWithPoint { get; private set; }

    public long NumbersWithComma { get; private set; }

    /// <summary>The first number that parses only with a decimal point.</summary>
    public CellPlace? OnlyPoint { get; private set; }

    /// <summary>The first number that parses only with a decimal comma.</summary>
    public CellPlace? OnlyComma { get; private set; }

    /// <summary>The first number whose value depends on the decimal mark.</summary>
    public CellPlace? AmbiguousNumber { get; private set; }

    /// <summary>Whether any number has a fraction or exponent, assuming a decimal point.</summary>
    public bool HasDecimalsWithPoint { get; private set; }

    public bool HasDecimalsWithComma { get; private set; }

    /// <summary>Whether any integer exceeds 64 bits.</summary>
    public bool HasLongNumbers { get; private set; }

    public CellPlace? LeadingZeros { get; private set; }

    /// <summary>Whether values such as +5 or -3 show that a plus is a sign. A few placeholders among phone numbers do not.</summary>
    public bool HasSignedNumbers =>
        _otherSigned > 0 && _otherSigned * PhonesPerPlaceholder >= _phones;

    /// <summary>The first phone number, unless the column has signed numbers.</summary>
    public CellPlace? PhoneNumber => HasSignedNumbers ? null : _firstPhone;

    /// <summary>The numbers' percent or currency sign.</summary>
    public string? Sign { get; private set; }

    /// <summary>The count of numbers with a percent or currency sign.</summary>
    public long Signed { get; private set; }

    public CellPlace? OtherSign { get; private set; }

    /// <summary>The numbers' unit, if all that have one agree.</summary>
    public string? Unit => OtherUnit is null ? FirstUnit : null;

    /// <summary>The unit of the first number that has one.</summary>
    public string? FirstUnit => _unit ?? _measures?._unit;

    /// <summary>The evidence for the numbers that have a unit, without it; null if there are none.</summary>
    public ColumnTypeEvidence? Measures => _measures;

    /// <summary>The count of numbers with any unit.</summary>
    public long Measured { get; private set; }

    public CellPlace? OtherUnit { get; private set; }

    /// <summary>The evidence for the bare numbers if all values share one unit; otherwise this instance.</summary>
    public ColumnTypeEvidence WithoutUnit =>
        Measured > 0 && Measured == Values && OtherUnit is null ? _measures! : this;

    /// <summary>Whether the values are consecutive integers, like row numbers.</summary>
    public bool CountsUp { get; private set; } = true;

    /// <summary>Whether all values could be recent spreadsheet serial dates.</summary>
    public bool AreRecentDays { get; private set; } = true;

    /// <summary>The first non-numeric value.</summary>
    public CellPlace? NoNumber { get; private set; }

    /// <summary>Whether all non-numeric values look like codes (B7, 14a) or ranges (11 - 23%).</summary>
    public bool OthersAreCodes { get; private set; } = true;

    public long Dates { get; private set; }

    public UtcOffsets Offsets { get; } = new();

    public CellPlace? OnlyDayFirst { get; private set; }

    public CellPlace? OnlyMonthFirst { get; private set; }

    public CellPlace? AmbiguousDate { get; private set; }

    public CellPlace? NoDate { get; private set; }

    /// <summary>The first of at most two distinct values, ignoring case; null if there are more.</summary>
    public string? FirstWord { get; private set; }

    public string? SecondWord { get; private set; }

    /// <summary>Whether there are more than two distinct values.</summary>
    public bool HasMoreWords { get; private set; }

    /// <summary>Whether all values look like lists of numbers.</summary>
    public bool AreLists => _lists > 0 && _lists == Values;

    /// <summary>Whether any value is a list of labeled spans.</summary>
    public bool HasSpans { get; private set; }

    /// <summary>Whether any value is a sentence, or has several lines.</summary>
    public bool HasFreeText { get; private set; }

    public void Add(ReadOnlySpan<char> cell, bool isQuoted, TableFile file, MissingWords missing)
    {
        if (CsvText.NeedsGuard(cell))
        {
            var isGuarded = isQuoted && CsvText.RemoveGuard(cell).Length < cell.Length;
            _hasGuards |= isGuarded;
            HasBareFormulas |= !isGuarded;
        }

        cell = cell.Trim();
        if (cell.IsEmpty || missing.IsCustomMarker(cell))
            return;
        if (MissingWords.IsDefaultMarker(cell))
        {
            Words++;
            HasNa |= cell is MissingWords.Na;
            if (KeptWord is null && !missing.AmongTexts(cell))
                KeptWord = cell.ToString();
            return;
        }
        Values++;
        HasUnquoted |= !isQuoted;
        HaveTwoLetters &= cell.Length == 2;
        AreAbbreviations =
            AreAbbreviations
            && cell.Length <= LongestAbbreviation
            && !cell.ContainsAnyExceptInRange('A', 'Z');
        _lists += TensorText.LooksLikeList(cell) ? 1 : 0;
        HasSpans = HasSpans || SpanText.Parse(cell) is [_, ..];
        AddWord(cell);
        if (NumberText.TryRead(cell, out var number))
            AddNumber(cell, number, file);
        else if (InfiniteNumber.Is(cell))
            AddInfinite();
        else
            AddOther(cell, file);
        if (DateText.TryRead(cell, out var date))
            AddDate(cell, date, file);
        else
            NoDate ??= CellPlace.Of(file, cell);
    }

    private void AddWord(ReadOnlySpan<char> cell)
    {
        if (HasMoreWords || cell.Equals(FirstWord, StringComparison.OrdinalIgnoreCase))
            return;
        if (FirstWord is null)
            FirstWord = cell.ToString();
        else if (SecondWord is null)
            SecondWord = cell.ToString();
        else if (!cell.Equals(SecondWord, StringComparison.OrdinalIgnoreCase))
            HasMoreWords = true;
    }

    private void AddNumber(ReadOnlySpan<char> cell, NumberCell number, TableFile file)
    {
        var point = number.Point;
        var comma = number.Comma;
        NumbersWithPoint += point.IsNumber ? 1 : 0;
        NumbersWithComma += comma.IsNumber ? 1 : 0;
        if (!comma.IsNumber)
            OnlyPoint ??= CellPlace.Of(file, cell);
        else if (!point.IsNumber)
            OnlyComma ??= CellPlace.Of(file, cell);
        else if (number.IsAmbiguous)
            AmbiguousNumber ??= CellPlace.Of(file, cell);
        HasDecimalsWithPoint |= point.HasDecimals;
        HasDecimalsWithComma |= comma.HasDecimals;
        var shape = point.IsNumber ? point : comma;
        if (shape.HasLeadingZeros)
            LeadingZeros ??= CellPlace.Of(file, cell);
        if (TrailingZero is null && NumberText.HasTrailingZero(cell))
            TrailingZero = CellPlace.Of(file, cell);
        if (Largest <= 1 || shape.Digits > _mostDigits)
        {
            _mostDigits = Math.Max(_mostDigits, shape.Digits);
            Largest = double.MaxNumber(
                Largest,
                Math.Abs(
                    NumberText.ValueOf(cell, point.IsNumber ? NumberText.Point : NumberText.Comma)
                )
            );
        }
        if (NumberText.HasSign(cell))
            AddSigned(cell, file);
        if (number.Sign is { } sign)
        {
            Signed++;
            Sign ??= sign;
            if (sign != Sign && !UnitConversion.AreSame(sign, Sign))
                OtherSign ??= CellPlace.Of(file, cell);
        }
        if (CountsUp || shape.Digits >= DigitsOfLong)
            AddWhole(cell, shape);
        if (AreRecentDays)
            AreRecentDays =
                SpreadsheetDay.TryRead(cell, out var day) && SpreadsheetDay.IsRecent(day);
    }

    private void AddSigned(ReadOnlySpan<char> cell, TableFile file)
    {
        if (!NumberText.IsPhoneNumber(cell))
        {
            _otherSigned++;
            return;
        }

        _phones++;
        _firstPhone ??= CellPlace.Of(file, cell);
    }

    private void AddWhole(ReadOnlySpan<char> cell, NumberShape shape)
    {
        var isWhole = long.TryParse(
            cell,
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out var value
        );
        HasLongNumbers |=
            shape is { HasDecimals: false, Digits: >= DigitsOfLong }
            && !isWhole
            && !NumberText.TryParse(cell, NumberText.Point, out value)
            && !NumberText.TryParse(cell, NumberText.Comma, out value);
        // Row numbers may have become 1.0 and 2.0.
        if (!isWhole && CountsUp && !shape.HasDecimals)
            isWhole = NumberText.TryParse(cell, NumberText.Point, out value);
        CountsUp &= isWhole && (_next == long.MinValue || value == _next);
        _next = value + 1;
    }

    // Infinity counts as numeric here, and is rejected with its location when the cell is read.
    private void AddInfinite()
    {
        NumbersWithPoint++;
        NumbersWithComma++;
        HasDecimalsWithComma = true;
        HasDecimalsWithPoint = true;
        CountsUp = false;
    }

    private void AddOther(ReadOnlySpan<char> cell, TableFile file)
    {
        HasFreeText =
            HasFreeText
            || cell.Length > LongestName
            || cell.Contains('\n')
            || cell.Count(' ') >= SentenceSpaces;
        CountsUp = false;
        NoNumber ??= CellPlace.Of(file, cell);
        if (OthersAreCodes)
            OthersAreCodes =
                cell.ContainsAnyInRange('0', '9')
                && (
                    cell.IndexOfAnyExcept(CodeLetters) < 0
                    || cell.IndexOfAnyExcept(RangeLetters) < 0
                );
        AddMeasure(cell, file);
    }

    private void AddMeasure(ReadOnlySpan<char> cell, TableFile file)
    {
        if (
            !UnitText.TryPart(cell, out var part, out var unit)
            || !NumberText.TryRead(part, out var number)
        )
            return;
        Measured++;
        _measures ??= new ColumnTypeEvidence { _unit = unit.ToString() };
        if (!UnitConversion.AreSame(unit, _measures._unit))
            OtherUnit ??= CellPlace.Of(file, cell);
        _measures.Values++;
        _measures.AddWord(part);
        _measures.AddNumber(part, number, file);
    }

    private void AddDate(ReadOnlySpan<char> cell, DateCell date, TableFile file)
    {
        Dates++;
        Offsets.Add(date);
        if (date.ShortYear is { } year && !_shortYears.ContainsKey(year))
            _shortYears[year] = CellPlace.Of(file, cell);
        if (date.MonthFirst is null)
            OnlyDayFirst ??= CellPlace.Of(file, cell);
        else if (date.DayFirst is null)
            OnlyMonthFirst ??= CellPlace.Of(file, cell);
        else if (date.IsAmbiguous)
            AmbiguousDate ??= CellPlace.Of(file, cell);
    }
}
