using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Data.Datasets.Tables.Cells;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Infers how to parse each column. A convention that one column establishes applies to the others.</summary>
internal sealed class ColumnDecisions
{
    // The minimum count of numbers for a column with stray words to be treated as numeric.
    private const int MinValues = 3;
    private const double MaxMismatchFraction = 0.3;

    private readonly IReadOnlyList<ColumnTypeEvidence> _evidence;
    private readonly TableAmbiguityErrors _ambiguities;
    private readonly Centuries _centuries;
    private readonly char? _mark;
    private readonly char? _separatorsMark;
    private readonly bool? _dayFirst;
    private readonly bool _isWhole;

    /// <summary>Infers file-wide conventions from all columns.</summary>
    /// <param name="before">The options of the version being appended to, used where this file is inconclusive.</param>
    /// <param name="hasCommas">Whether the file is comma-separated, which implies a decimal point.</param>
    /// <param name="isWhole">Whether the evidence covers all rows.</param>
    public ColumnDecisions(
        IReadOnlyList<ColumnTypeEvidence> evidence,
        TableOptions options,
        TableOptions? before,
        bool hasCommas,
        bool isWhole,
        int thisYear
    )
    {
        evidence = [.. evidence.Select(f => f.WithoutUnit)];
        _evidence = evidence;
        _ambiguities = new TableAmbiguityErrors(isWhole);
        _centuries = new Centuries(options.LastYear ?? before?.LastYear, thisYear, _ambiguities);
        _isWhole = isWhole;
        _mark = ParseMark(options.DecimalMark)
            ?? One(
                evidence.Any(f => IsNumeric(f) && f.OnlyPoint is not null),
                evidence.Any(f => IsNumeric(f) && f.OnlyComma is not null),
                NumberText.Point,
                NumberText.Comma
            )
            ?? InheritMark(evidence, before, hasCommas);
        _separatorsMark = hasCommas ? NumberText.Point : null;
        _dayFirst = ParseOrder(options.DateOrder)
            ?? One(
                evidence.Any(f => IsDated(f) && f.OnlyDayFirst is not null),
                evidence.Any(f => IsDated(f) && f.OnlyMonthFirst is not null),
                true,
                false
            )
            ?? ParseOrder(before?.DateOrder);
        IsMarkSpecified = options.DecimalMark is not null;
        IsOrderSpecified = options.DateOrder is not null;
    }

    /// <summary>The detected or specified conventions, for reuse with appended files.</summary>
    public (string? DecimalMark, string? DateOrder) Found =>
        (
            _mark?.ToString(),
            _dayFirst switch
            {
                true => "dmy",
                false => "mdy",
                null => null,
            }
        );

    private bool IsMarkSpecified { get; }

    private bool IsOrderSpecified { get; }

    /// <param name="name">The column name, for error messages.</param>
    /// <param name="column">The column's index in the evidence list.</param>
    /// <param name="set">The required kind, if any.</param>
    /// <param name="mayWiden">Whether an integer column may widen to floating point, as when appending.</param>
    public ColumnReading Decide(string name, int column, ColumnKind? set, bool mayWiden = false)
    {
        var evidence = _evidence[column];
        // A numeric column may mix units, and numbers without one.
        if (
            set is ColumnKind.Number or ColumnKind.Integer
            && evidence.Measured * 2 >= evidence.Values
        )
            evidence = evidence.Measures ?? evidence;
        if (
            mayWiden
            && set == ColumnKind.Integer
            && (HasDecimals(evidence) || _evidence[column].OtherUnit is not null)
        )
            set = ColumnKind.Number;
        var reading = (set ?? Kind(evidence)) switch
        {
            ColumnKind.Number or ColumnKind.Integer => Number(name, evidence, set),
            ColumnKind.Date => Date(name, evidence, set),
            ColumnKind.Boolean => Boolean(evidence),
            var kind => Text(name, evidence, kind, set is not null),
        };
        return reading with { IsSet = set is not null };
    }

    /// <summary>Returns the notation of a column that holds periods instead of dates; otherwise null.</summary>
    public static TimeNotation? FindPeriods(string name, ColumnTypeEvidence evidence) =>
        evidence is { Dates: 0, FirstWord: { } first }
            ? NotationDetection.FindDeclared(first, name)
            : null;

    // The 969.125 of a comma-separated file must not become 969125 because an earlier file had decimal commas.
    private static char? InheritMark(
        IReadOnlyList<ColumnTypeEvidence> evidence,
        TableOptions? before,
        bool hasCommas
    )
    {
        var mark = ParseMark(before?.DecimalMark);
        var ambiguous = evidence
            .Where(IsNumeric)
            .Select(column => column.AmbiguousNumber?.Text)
            .OfType<string>()
            .ToList();
        var hasOnlyPoints =
            ambiguous.Count > 0 && ambiguous.TrueForAll(text => text.Contains(NumberText.Point));
        return mark == NumberText.Comma && hasCommas && hasOnlyPoints ? null : mark;
    }

    private ColumnKind Kind(ColumnTypeEvidence evidence)
    {
        if (evidence.Values == 0)
            return ColumnKind.Text;
        if (
            !evidence.HasMoreWords
            && BooleanWords.Of(evidence.FirstWord!, evidence.SecondWord) is not null
        )
            return ColumnKind.Boolean;
        if (IsMostly(evidence.Dates, evidence.Values, othersAreCodes: false))
            return ColumnKind.Date;
        var mark = MarkOf(evidence);
        var numbers =
            mark == NumberText.Point ? evidence.NumbersWithPoint : evidence.NumbersWithComma;
        var decimals = HasDecimals(evidence);
        return IsMostly(numbers, evidence.Values, !decimals && evidence.OthersAreCodes)
            ? ColumnKind.Number
            : ColumnKind.Text;
    }

    // All values fit, or all but a few that do not look like codes.
    private static bool IsMostly(long fitting, long values, bool othersAreCodes) =>
        fitting == values
        || (
            fitting >= MinValues
            && !othersAreCodes
            && values - fitting <= values * MaxMismatchFraction
        );

    private ColumnReading Number(string name, ColumnTypeEvidence evidence, ColumnKind? set)
    {
        var mark = MarkOf(evidence);
        var isPoint = mark == NumberText.Point;
        if (
            _mark is null
            && _separatorsMark is null
            && evidence.AmbiguousNumber is { } unclear
            && !HasOwnMark(evidence)
        )
            throw _ambiguities.Number(name, unclear);
        var numbers = isPoint ? evidence.NumbersWithPoint : evidence.NumbersWithComma;
        var hasDecimals = HasDecimals(evidence);
        if (set is null)
        {
            if (numbers < evidence.Values)
                throw TypeMismatchError(
                    name,
                    evidence,
                    numbers,
                    isPoint ? evidence.OnlyComma : evidence.OnlyPoint
                );
            if (TextInstead(name, evidence, hasDecimals) is { } note)
                return new ColumnReading { Kind = ColumnKind.Text, Note = note };
            if (evidence is { Sign: NumberText.Percent } && evidence.Signed < evidence.Values)
                throw _ambiguities.Percent(
                    name,
                    evidence.Signed,
                    evidence.Values - evidence.Signed
                );
        }
        // In a comma-separated file, assume that 1.250 has a decimal point, but note it: the writer may have meant thousands.
        var assumed = _mark is null && !HasOwnMark(evidence) ? evidence.AmbiguousNumber : null;
        return new ColumnReading
        {
            Kind = set ?? (hasDecimals ? ColumnKind.Number : ColumnKind.Integer),
            Mark = mark,
            Sign = evidence.Sign,
            MayHoldDottedCodes = ColumnHeaders.IsDottedCode(name),
            HasSignedNumbers =
                hasDecimals || (evidence.HasSignedNumbers && (_isWhole || set is not null)),
            Unit = set is null ? evidence.Unit : evidence.FirstUnit,
            IsMarkSettled = _mark is not null || HasOwnMark(evidence) || assumed is not null,
            Note =
                assumed is not null ? Assumed(assumed, mark)
                : evidence.Sign == NumberText.Percent ? "in percent (10% is read as 10)"
                : (evidence.Sign ?? evidence.Unit) is { } unit ? $"in {unit}"
                : evidence.FirstWord is ['(', ..] ? "with negative values in parentheses"
                : set is null ? SpreadsheetDay.Note(name, evidence)
                : null,
        };
    }

    private Exception TypeMismatchError(
        string name,
        ColumnTypeEvidence evidence,
        long numbers,
        CellPlace? otherMark
    )
    {
        var cell = evidence.NoNumber ?? otherMark!;
        return _ambiguities.TypeMismatch(name, cell, evidence.Values - numbers, numbers, "numbers");
    }

    private static string Assumed(CellPlace cell, char mark)
    {
        var value = NumberText.ValueOf(cell.Text, mark);
        var other = mark == NumberText.Point ? NumberText.Comma : NumberText.Point;
        var otherwise = NumberText.ValueOf(cell.Text, other);
        return FormattableString.Invariant(
            $"{cell.Text} read as {value} (decimal-mark={other} reads it as {otherwise})"
        );
    }

    // Returns the reason to keep values as text if parsing them would lose information.
    private string? TextInstead(string name, ColumnTypeEvidence evidence, bool hasDecimals)
    {
        if (evidence.OtherSign is { } other)
            return Invariant(
                $"because it mixes {evidence.Sign} with other currencies or units ('{other.Text}', line {other.Line})"
            );
        if (evidence.TrailingZero is { } code && ColumnHeaders.IsDottedCode(name))
            return Invariant($"because {code.Text} (line {code.Line}) would lose its last zero");
        if (hasDecimals)
            return null;
        if (evidence.LeadingZeros is { } zeros)
            return Invariant($"because {zeros.Text} (line {zeros.Line}) has a leading zero");
        if (evidence.PhoneNumber is { } phone)
        {
            // Sorted amounts start with their large positive values. The note omits the value, which is personal data.
            _ambiguities.RequireWhole();
            return Invariant($"because line {phone.Line} looks like a phone number");
        }
        return evidence.HasLongNumbers ? "because its numbers do not fit in 64 bits" : null;
    }

    private ColumnReading Date(string name, ColumnTypeEvidence evidence, ColumnKind? set)
    {
        var reading = _centuries.Apply(new() { Kind = ColumnKind.Date }, name, evidence);
        if (FindPeriods(name, evidence) is { } periods)
            return reading with
            {
                Periods = periods,
                Note =
                    $"{evidence.FirstWord} read as {DatasetDates.Format(periods.Read(evidence.FirstWord!)!.Value)}",
            };
        if (!IsOrderSpecified && evidence is { OnlyDayFirst: { } day, OnlyMonthFirst: { } month })
            throw _ambiguities.Orders(name, day, month);
        if (set is null && evidence.Dates < evidence.Values)
            throw _ambiguities.TypeMismatch(
                name,
                evidence.NoDate!,
                evidence.Values - evidence.Dates,
                evidence.Dates,
                "dates"
            );
        var own =
            evidence.OnlyDayFirst is not null ? true
            : evidence.OnlyMonthFirst is not null ? false
            : (bool?)null;
        var dayFirst = IsOrderSpecified ? _dayFirst : own ?? _dayFirst;
        if (dayFirst is null && evidence.AmbiguousDate is { } unclear)
            throw _ambiguities.Date(name, unclear, reading.LastYear);
        return reading with
        {
            IsDayFirst = dayFirst ?? true,
            IsOrderSettled = dayFirst is not null,
            Note =
                own is null && evidence.AmbiguousDate is null ? null
                : dayFirst == true ? "day first"
                : "month first",
        };
    }

    private static ColumnReading Boolean(ColumnTypeEvidence evidence)
    {
        var words = evidence is { HasMoreWords: false, FirstWord: { } first }
            ? BooleanWords.Of(first, evidence.SecondWord)
            : null;
        return new ColumnReading
        {
            Kind = ColumnKind.Boolean,
            TruthWords =
                words is not { } pair
                || pair.True.Equals("true", StringComparison.OrdinalIgnoreCase)
                    ? []
                    : [pair.False, pair.True],
        };
    }

    private ColumnReading Text(
        string name,
        ColumnTypeEvidence evidence,
        ColumnKind kind,
        bool isSet
    )
    {
        if (
            !isSet
            && evidence is { HasMoreWords: false, SecondWord: null, FirstWord: { } only }
            && BooleanWords.MayBePartOfPair(only)
        )
            _ambiguities.RequireWhole();
        var numbers = Math.Max(evidence.NumbersWithPoint, evidence.NumbersWithComma);
        if (!isSet && evidence.Unit is { } unit && IsMostlyMeasured(evidence, numbers))
            throw _ambiguities.Unit(
                name,
                unit,
                evidence.Measured,
                evidence.Values - evidence.Measured
            );
        return new ColumnReading
        {
            Kind = kind,
            MayBecomeNumbers = !isSet,
            Note =
                isSet ? null
                : evidence.AreLists
                    ? $"because it is not declared as lists of numbers (--column {name}=tensor)"
                : numbers * 2 > evidence.Values && evidence.NoNumber is { } word
                    ? Invariant($"because '{word.Text}' (line {word.Line}) is not a number")
                : evidence.Measured * 2 > evidence.Values && evidence.OtherUnit is { } other
                    ? Invariant(
                        $"because its numbers have different units ('{other.Text}', line {other.Line})"
                    )
                : null,
        };
    }

    private static bool IsMostlyMeasured(ColumnTypeEvidence evidence, long others) =>
        evidence.Measured + others == evidence.Values
            ? evidence.Measured >= MinValues
            : IsMostly(evidence.Measured, evidence.Values, othersAreCodes: false);

    private bool HasDecimals(ColumnTypeEvidence evidence) =>
        MarkOf(evidence) == NumberText.Point
            ? evidence.HasDecimalsWithPoint
            : evidence.HasDecimalsWithComma;

    private char MarkOf(ColumnTypeEvidence evidence)
    {
        if (IsMarkSpecified)
            return _mark!.Value;
        if (!HasOwnMark(evidence))
            return _mark ?? NumberText.Point;
        return evidence.NumbersWithComma > evidence.NumbersWithPoint
            ? NumberText.Comma
            : NumberText.Point;
    }

    private static bool HasOwnMark(ColumnTypeEvidence evidence) =>
        evidence.OnlyPoint is not null || evidence.OnlyComma is not null;

    private static bool IsNumeric(ColumnTypeEvidence evidence) =>
        Math.Max(evidence.NumbersWithPoint, evidence.NumbersWithComma) * 4 >= evidence.Values * 3;

    private static bool IsDated(ColumnTypeEvidence evidence) =>
        evidence.Dates * 4 >= evidence.Values * 3;

    // Returns the only option with evidence; null if both or neither have any.
    private static T? One<T>(bool isFirst, bool isSecond, T first, T second)
        where T : struct =>
        isFirst == isSecond ? null
        : isFirst ? first
        : second;

    private static char? ParseMark(string? text) =>
        text?.Trim().ToLowerInvariant() switch
        {
            null => null,
            "." or "point" => NumberText.Point,
            "," or "comma" => NumberText.Comma,
            _ => throw new InvalidInputException(
                $"decimal-mark: expected '.' or ',', got '{text}'."
            ),
        };

    private static bool? ParseOrder(string? text) =>
        text?.Trim().ToLowerInvariant() switch
        {
            null => null,
            "dmy" => true,
            "mdy" => false,
            _ => throw new InvalidInputException($"date-order: expected dmy or mdy, got '{text}'."),
        };
}
