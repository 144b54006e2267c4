using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Infers how to parse each column. A convention that one column establishes applies to the others.</summary>
internal sealed class ColumnDecisions
{
    // The minimum count of numbers for a column with stray words to be treated as numeric.
    private const int LeastValues = 3;
    private const double MostStrays = 0.3;

    private readonly IReadOnlyList<ColumnTypeEvidence> _facts;
    private readonly TableAmbiguityErrors _questions;
    private readonly char? _mark;
    private readonly char? _separatorsMark;
    private readonly bool? _dayFirst;

    /// <summary>Infers file-wide conventions from all columns.</summary>
    /// <param name="before">The options of the version being appended to, used where this file is inconclusive.</param>
    /// <param name="hasCommas">Whether the file is comma-separated, which implies a decimal point.</param>
    /// <param name="isWhole">Whether the evidence covers all rows.</param>
    public ColumnDecisions(
        IReadOnlyList<ColumnTypeEvidence> facts,
        TableOptions options,
        TableOptions? before,
        bool hasCommas,
        bool isWhole
    )
    {
        _facts = facts = [.. facts.Select(f => f.WithoutUnit)];
        _questions = new TableAmbiguityErrors(isWhole);
        _mark =
            ParseMark(options.DecimalMark)
            ?? One(
                facts.Any(f => IsNumeric(f) && f.OnlyPoint is not null),
                facts.Any(f => IsNumeric(f) && f.OnlyComma is not null),
                NumberText.Point,
                NumberText.Comma
            )
            ?? ParseMark(before?.DecimalMark);
        _separatorsMark = hasCommas ? NumberText.Point : null;
        _dayFirst =
            ParseOrder(options.DateOrder)
            ?? One(
                facts.Any(f => IsDated(f) && f.OnlyDayFirst is not null),
                facts.Any(f => IsDated(f) && f.OnlyMonthFirst is not null),
                true,
                false
            )
            ?? ParseOrder(before?.DateOrder);
        IsMarkAsked = options.DecimalMark is not null;
        IsOrderAsked = options.DateOrder is not null;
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

    private bool IsMarkAsked { get; }

    private bool IsOrderAsked { get; }

    /// <param name="name">The column name, for error messages.</param>
    /// <param name="column">The column's index in the evidence list.</param>
    /// <param name="set">The required kind, if any.</param>
    /// <param name="mayWiden">Whether an integer column may widen to floating point, as when appending.</param>
    public ColumnReading Decide(string name, int column, ColumnKind? set, bool mayWiden = false)
    {
        var facts = _facts[column];
        if (mayWiden && set == ColumnKind.Integer && HasDecimals(facts))
            set = ColumnKind.Number;
        var reading = (set ?? Kind(facts)) switch
        {
            ColumnKind.Number or ColumnKind.Integer => Number(name, facts, set),
            ColumnKind.Date => Date(name, facts, set),
            ColumnKind.Boolean => Boolean(facts),
            var kind => Text(name, facts, kind, set is not null),
        };
        return reading with { IsSet = set is not null };
    }

    private ColumnKind Kind(ColumnTypeEvidence facts)
    {
        if (facts.Values == 0)
            return ColumnKind.Text;
        if (!facts.HasMoreWords && BooleanWords.Of(facts.FirstWord!, facts.SecondWord) is not null)
            return ColumnKind.Boolean;
        if (IsMostly(facts.Dates, facts.Values, othersAreCodes: false))
            return ColumnKind.Date;
        var mark = MarkOf(facts);
        var numbers = mark == NumberText.Point ? facts.NumbersWithPoint : facts.NumbersWithComma;
        var decimals = HasDecimals(facts);
        return IsMostly(numbers, facts.Values, !decimals && facts.OthersAreCodes)
            ? ColumnKind.Number
            : ColumnKind.Text;
    }

    // All values fit, or all but a few that do not look like codes.
    private static bool IsMostly(long fitting, long values, bool othersAreCodes) =>
        fitting == values
        || (fitting >= LeastValues && !othersAreCodes && values - fitting <= values * MostStrays);

    private ColumnReading Number(string name, ColumnTypeEvidence facts, ColumnKind? set)
    {
        var mark = MarkOf(facts);
        var isPoint = mark == NumberText.Point;
        if (
            _mark is null
            && _separatorsMark is null
            && facts.UnclearNumber is { } unclear
            && !HasOwnMark(facts)
        )
            throw _questions.Number(name, unclear);
        var numbers = isPoint ? facts.NumbersWithPoint : facts.NumbersWithComma;
        var hasDecimals = HasDecimals(facts);
        if (set is null)
        {
            if (numbers < facts.Values)
                throw Stray(name, facts, numbers, isPoint ? facts.OnlyComma : facts.OnlyPoint);
            if (TextInstead(facts, hasDecimals) is { } note)
                return new ColumnReading { Kind = ColumnKind.Text, Note = note };
            if (facts is { Sign: NumberText.Percent } && facts.Signed < facts.Values)
                throw _questions.Percent(name, facts.Signed, facts.Values - facts.Signed);
        }
        // In a comma-separated file, assume that 1.250 has a decimal point, but note it: the writer may have meant thousands.
        var assumed = _mark is null && !HasOwnMark(facts) ? facts.UnclearNumber : null;
        return new ColumnReading
        {
            Kind = set ?? (hasDecimals ? ColumnKind.Number : ColumnKind.Integer),
            Mark = mark,
            Sign = facts.Sign,
            HasMixedSigns = facts.SignConflict is not null,
            Unit = facts.Unit,
            IsMarkSettled = _mark is not null || HasOwnMark(facts) || assumed is not null,
            Note =
                assumed is not null ? Assumed(assumed, mark)
                : facts.Sign == NumberText.Percent ? "in percent (10% is read as 10)"
                : (facts.Sign ?? facts.Unit) is { } unit ? $"in {unit}"
                : facts.FirstWord is ['(', ..] ? "with negative values in parentheses"
                : set is null ? SpreadsheetDay.Note(name, facts)
                : null,
        };
    }

    private Exception Stray(
        string name,
        ColumnTypeEvidence facts,
        long numbers,
        CellPlace? otherMark
    )
    {
        var cell = facts.NoNumber ?? otherMark!;
        return _questions.Stray(name, cell, facts.Values - numbers, numbers, "numbers");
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
    private static string? TextInstead(ColumnTypeEvidence facts, bool hasDecimals)
    {
        if (facts.OtherSign is { } other)
            return $"because it mixes {facts.Sign} with other currencies or units ('{other.Text}', line {other.Line})";
        if (hasDecimals)
            return null;
        if (facts.LeadingZeros is { } zeros)
            return $"because {zeros.Text} (line {zeros.Line}) has a leading zero";
        return facts.HasLongNumbers ? "because its numbers do not fit in 64 bits" : null;
    }

    private ColumnReading Date(string name, ColumnTypeEvidence facts, ColumnKind? set)
    {
        if (!IsOrderAsked && facts is { OnlyDayFirst: { } day, OnlyMonthFirst: { } month })
            throw _questions.Orders(name, day, month);
        if (set is null && facts.Dates < facts.Values)
            throw _questions.Stray(
                name,
                facts.NoDate!,
                facts.Values - facts.Dates,
                facts.Dates,
                "dates"
            );
        var own =
            facts.OnlyDayFirst is not null ? true
            : facts.OnlyMonthFirst is not null ? false
            : (bool?)null;
        var dayFirst = IsOrderAsked ? _dayFirst : own ?? _dayFirst;
        if (dayFirst is null && facts.UnclearDate is { } unclear)
            throw _questions.Date(name, unclear);
        return new ColumnReading
        {
            Kind = ColumnKind.Date,
            IsDayFirst = dayFirst ?? true,
            IsOrderSettled = dayFirst is not null,
            Note =
                own is null && facts.UnclearDate is null ? null
                : dayFirst == true ? "day first"
                : "month first",
        };
    }

    private static ColumnReading Boolean(ColumnTypeEvidence facts)
    {
        var words = facts is { HasMoreWords: false, FirstWord: { } first }
            ? BooleanWords.Of(first, facts.SecondWord)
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

    private ColumnReading Text(string name, ColumnTypeEvidence facts, ColumnKind kind, bool isSet)
    {
        if (
            !isSet
            && facts is { HasMoreWords: false, SecondWord: null, FirstWord: { } only }
            && BooleanWords.IsHalf(only)
        )
            _questions.RequireWhole();
        var numbers = Math.Max(facts.NumbersWithPoint, facts.NumbersWithComma);
        if (!isSet && facts.Unit is { } unit && IsMostlyMeasured(facts, numbers))
            throw _questions.Unit(name, unit, facts.Measured, facts.Values - facts.Measured);
        return new ColumnReading
        {
            Kind = kind,
            MayBecomeNumbers = !isSet,
            Note =
                isSet ? null
                : numbers * 2 > facts.Values && facts.NoNumber is { } word
                    ? $"because '{word.Text}' (line {word.Line}) is not a number"
                : facts.Measured * 2 > facts.Values && facts.OtherUnit is { } other
                    ? $"because its numbers have different units ('{other.Text}', line {other.Line})"
                : null,
        };
    }

    private static bool IsMostlyMeasured(ColumnTypeEvidence facts, long others) =>
        facts.Measured + others == facts.Values
            ? facts.Measured >= LeastValues
            : IsMostly(facts.Measured, facts.Values, othersAreCodes: false);

    private bool HasDecimals(ColumnTypeEvidence facts) =>
        MarkOf(facts) == NumberText.Point ? facts.HasDecimalsWithPoint : facts.HasDecimalsWithComma;

    private char MarkOf(ColumnTypeEvidence facts)
    {
        if (IsMarkAsked)
            return _mark!.Value;
        if (!HasOwnMark(facts))
            return _mark ?? NumberText.Point;
        return facts.NumbersWithComma > facts.NumbersWithPoint
            ? NumberText.Comma
            : NumberText.Point;
    }

    private static bool HasOwnMark(ColumnTypeEvidence facts) =>
        facts.OnlyPoint is not null || facts.OnlyComma is not null;

    private static bool IsNumeric(ColumnTypeEvidence facts) =>
        Math.Max(facts.NumbersWithPoint, facts.NumbersWithComma) * 4 >= facts.Values * 3;

    private static bool IsDated(ColumnTypeEvidence facts) => facts.Dates * 4 >= facts.Values * 3;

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
