using System.Buffers;
using System.Globalization;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>What the cells of one column are, counted a cell at a time in little memory; decisions come afterwards, from all of it.</summary>
internal sealed class ColumnTypeEvidence
{
    private const int DigitsOfLong = 19;

    private static readonly SearchValues<char> CodeLetters = SearchValues.Create(
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-/_#."
    );

    private static readonly SearchValues<char> RangeLetters = SearchValues.Create("0123456789-–% ");

    private long _next = long.MinValue;
    private string? _unit;
    private ColumnTypeEvidence? _measures;

    /// <summary>Cells with something in them but a word that means "no value" among numbers.</summary>
    public long Values { get; private set; }

    /// <summary>Cells with such a word.</summary>
    public long Words { get; private set; }

    /// <summary>The first such word that is a value among texts.</summary>
    public string? KeptWord { get; private set; }

    /// <summary>Numbers, if the mark before decimals is a point; else if it is a comma.</summary>
    public long NumbersWithPoint { get; private set; }

    public long NumbersWithComma { get; private set; }

    /// <summary>Numbers that can only have a decimal point, and the first of them.</summary>
    public CellPlace? OnlyPoint { get; private set; }

    /// <summary>Numbers that can only have a decimal comma, and the first of them.</summary>
    public CellPlace? OnlyComma { get; private set; }

    /// <summary>The first number that either mark would make another one.</summary>
    public CellPlace? UnclearNumber { get; private set; }

    /// <summary>Whether a number has decimals or an exponent, if the mark is a point; else if it is a comma.</summary>
    public bool HasDecimalsWithPoint { get; private set; }

    public bool HasDecimalsWithComma { get; private set; }

    /// <summary>Whether a whole number is longer than 64 bits.</summary>
    public bool HasLongNumbers { get; private set; }

    public CellPlace? LeadingZeros { get; private set; }

    /// <summary>The sign of percent or currency that numbers carry.</summary>
    public string? Sign { get; private set; }

    /// <summary>Numbers with a sign, and the first of another sign.</summary>
    public long Signed { get; private set; }

    public CellPlace? OtherSign { get; private set; }

    /// <summary>The first number with a percent or currency sign.</summary>
    public CellPlace? FirstSigned { get; private set; }

    /// <summary>The first number without a percent or currency sign.</summary>
    public CellPlace? FirstUnsigned { get; private set; }

    /// <summary>A number whose sign conflicts with <see cref="Sign"/>, or null. An amount may omit its currency, but 0.1 among percentages is ambiguous.</summary>
    public CellPlace? SignConflict =>
        OtherSign ?? (Sign == NumberText.Percent ? FirstUnsigned : null);

    /// <summary>The unit beside its numbers, where all that have one have the same.</summary>
    public string? Unit => _unit ?? (OtherUnit is null ? _measures?._unit : null);

    /// <summary>Numbers with a unit beside them, whichever, and the first with another than those before.</summary>
    public long Measured { get; private set; }

    public CellPlace? OtherUnit { get; private set; }

    /// <summary>Where every value is a number with the same unit, the facts about these numbers; else the column's own.</summary>
    public ColumnTypeEvidence WithoutUnit =>
        Measured > 0 && Measured == Values && OtherUnit is null ? _measures! : this;

    /// <summary>Whether the whole numbers count up by one, as row numbers do.</summary>
    public bool CountsUp { get; private set; } = true;

    /// <summary>Whether all are what a spreadsheet saves for days of these years.</summary>
    public bool AreRecentDays { get; private set; } = true;

    /// <summary>The first value that is no number.</summary>
    public CellPlace? NoNumber { get; private set; }

    /// <summary>Whether all that is no number looks like a code of letters and digits, B7 or 14a, or like a range: 11 - 23%.</summary>
    public bool OthersAreCodes { get; private set; } = true;

    public long Dates { get; private set; }

    public CellPlace? OnlyDayFirst { get; private set; }

    public CellPlace? OnlyMonthFirst { get; private set; }

    public CellPlace? UnclearDate { get; private set; }

    public CellPlace? NoDate { get; private set; }

    /// <summary>The column's one or two different values, whatever their case; both null when there are more.</summary>
    public string? FirstWord { get; private set; }

    public string? SecondWord { get; private set; }

    /// <summary>Whether there are more than two.</summary>
    public bool HasMoreWords { get; private set; }

    /// <summary>Takes a cell into account.</summary>
    public void Add(ReadOnlySpan<char> cell, TableFile file, MissingWords missing)
    {
        cell = cell.Trim();
        if (cell.IsEmpty || missing.IsAsked(cell))
            return;
        if (MissingWords.IsUsual(cell))
        {
            Words++;
            if (KeptWord is null && !missing.AmongTexts(cell))
                KeptWord = cell.ToString();
            return;
        }
        Values++;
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
        var (point, comma) = (number.Point, number.Comma);
        NumbersWithPoint += point.IsNumber ? 1 : 0;
        NumbersWithComma += comma.IsNumber ? 1 : 0;
        if (!comma.IsNumber)
            OnlyPoint ??= CellPlace.Of(file, cell);
        else if (!point.IsNumber)
            OnlyComma ??= CellPlace.Of(file, cell);
        else if (number.IsUnclear)
            UnclearNumber ??= CellPlace.Of(file, cell);
        HasDecimalsWithPoint |= point.HasDecimals;
        HasDecimalsWithComma |= comma.HasDecimals;
        var shape = point.IsNumber ? point : comma;
        if (shape.HasLeadingZeros)
            LeadingZeros ??= CellPlace.Of(file, cell);
        if (number.Sign is { } sign)
        {
            Signed++;
            Sign ??= sign;
            FirstSigned ??= CellPlace.Of(file, cell);
            if (sign != Sign)
                OtherSign ??= CellPlace.Of(file, cell);
        }
        else
        {
            FirstUnsigned ??= CellPlace.Of(file, cell);
        }
        if (CountsUp || shape.Digits >= DigitsOfLong)
            AddWhole(cell, shape);
        if (AreRecentDays)
            AreRecentDays =
                SpreadsheetDay.TryRead(cell, out var day) && SpreadsheetDay.IsRecent(day);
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

    // A number that no cell can hold: among others it is refused where it stands.
    private void AddInfinite()
    {
        NumbersWithPoint++;
        NumbersWithComma++;
        HasDecimalsWithPoint = HasDecimalsWithComma = true;
        CountsUp = false;
    }

    private void AddOther(ReadOnlySpan<char> cell, TableFile file)
    {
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
        if (OtherUnit is not null)
            return;
        if (!UnitText.AreSame(unit, _measures._unit))
        {
            OtherUnit = CellPlace.Of(file, cell);
            return;
        }
        _measures.Values++;
        _measures.AddWord(part);
        _measures.AddNumber(part, number, file);
    }

    private void AddDate(ReadOnlySpan<char> cell, DateCell date, TableFile file)
    {
        Dates++;
        if (date.MonthFirst is null)
            OnlyDayFirst ??= CellPlace.Of(file, cell);
        else if (date.DayFirst is null)
            OnlyMonthFirst ??= CellPlace.Of(file, cell);
        else if (date.IsUnclear)
            UnclearDate ??= CellPlace.Of(file, cell);
    }
}
