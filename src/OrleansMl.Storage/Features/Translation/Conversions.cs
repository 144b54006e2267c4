using System.Globalization;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>The implicit conversions: which types an operation accepts, and the common type of several values.</summary>
internal static class Conversions
{
    /// <summary>Converts an operand of arithmetic to INTEGER, DECIMAL or DOUBLE.</summary>
    /// <param name="value">The operand.</param>
    /// <param name="user">The operator or function, for the message.</param>
    public static TypedSql ToNumber(TypedSql value, string user)
    {
        if (value.Type is SqlType.Integer or SqlType.Decimal or SqlType.Double)
            return value;
        if (value.Type is SqlType.Boolean or SqlType.Null || IsIntegerText(value))
            return Casts.To(value, SqlType.Integer);
        if (value.Type is SqlType.Interval or SqlType.Any || IsNumericText(value))
            return Casts.To(value, SqlType.Double);

        var hint =
            value.Type is SqlType.Text
                ? "convert it with CAST(… AS DOUBLE), or join strings with ||"
                : "use a function such as epoch(), year() or date_diff()";
        throw new SqlExpressionException($"{user} needs a number, got {value.TypeName}; {hint}");
    }

    public static TypedSql ToDouble(TypedSql value, string user) =>
        Casts.To(ToNumber(value, user), SqlType.Double);

    public static TypedSql ToInteger(TypedSql value, string user)
    {
        var number =
            value.Type is SqlType.Any ? Casts.To(value, SqlType.Integer) : ToNumber(value, user);
        return number.Type is SqlType.Integer
            ? number
            : throw new SqlExpressionException(
                $"{user} needs an integer, got {value.TypeName}; convert it with CAST(… AS BIGINT)"
            );
    }

    public static TypedSql ToCondition(TypedSql value, string user) =>
        value.IsNumeric
        || value.Type is SqlType.Null or SqlType.Any
        || value.Has(SqlTraits.StringLiteral)
            ? Casts.To(value, SqlType.Boolean)
            : throw new SqlExpressionException(
                $"{user} needs a condition, got {value.TypeName}; write a comparison that is true or false"
            );

    /// <summary>Converts an argument of a string function. DuckDB accepts only text there; stored SQLite expressions pass any column.</summary>
    public static TypedSql ToText(TypedSql value) =>
        Casts.To(
            value.Type is SqlType.Boolean ? Casts.To(value, SqlType.Integer) : value,
            SqlType.Text
        );

    public static TypedSql ToTimestamp(TypedSql value, string user)
    {
        if (value.IsTemporal)
            return value;
        if (value.Type is SqlType.Null or SqlType.Any || value.Has(SqlTraits.StringLiteral))
            return Casts.To(value, SqlType.Timestamp);

        var hint =
            value.Type is SqlType.Text
                ? "convert it with CAST(… AS TIMESTAMP), or import the column as a date"
                : "to_timestamp() converts seconds since 1970";
        throw new SqlExpressionException(
            $"{user} needs a date or timestamp, got {value.TypeName}; {hint}"
        );
    }

    /// <summary>Converts values that are compared, or that are alternative results, to their common type.</summary>
    /// <param name="values">The values.</param>
    /// <param name="user">The operator or function, for the message.</param>
    /// <param name="parsesText">Whether text columns are converted too, as DuckDB does in tests for equality.</param>
    public static TypedSql[] Unify(
        IReadOnlyList<TypedSql> values,
        string user,
        bool parsesText = false
    )
    {
        var typed = values.Where(value => !Adapts(value)).ToList();
        if (typed.Count == 0)
            return [.. values.Select(value => Casts.To(value, UntypedCommonType(values)))];

        var type = CommonType(typed, user);
        var scale = type is SqlType.Decimal ? typed.Max(value => value.Scale) : 0;
        var isNumber = type is SqlType.Boolean or SqlType.Integer or SqlType.Decimal;
        if (isNumber && values.Any(IsUntypedNumber))
        {
            type = SqlType.Double;
            scale = 0;
        }
        if (type is SqlType.Boolean && values.Any(value => value.Has(SqlTraits.IntegerText)))
            type = SqlType.Integer;

        var unexpected = values.FirstOrDefault(value => !parsesText && IsTextFor(value, type));
        if (unexpected is not null)
            throw Mismatch(user, unexpected, typed[0]);
        return [.. values.Select(value => Convert(value, type, scale))];

        bool IsUntypedNumber(TypedSql value) =>
            value.Type is SqlType.Any || (!parsesText && value.Has(SqlTraits.NumericText));
    }

    /// <summary>Gives the result of a choice between unified values their type.</summary>
    public static TypedSql Choice(TypedSql result, IReadOnlyList<TypedSql> alternatives)
    {
        var isSum = alternatives.Any(value => value.Has(SqlTraits.IntervalSum));
        return result with
        {
            Type = alternatives[0].Type,
            Scale = alternatives[0].Scale,
            Traits = isSum ? SqlTraits.IntervalSum : SqlTraits.None,
        };
    }

    /// <summary>Converts a number of days to an interval.</summary>
    public static TypedSql DaysToInterval(TypedSql days) =>
        Casts
            .To(days, SqlType.Double)
            .Map<double>(SqlType.Interval, value => value * SqlCalendar.Day);

    private static bool Adapts(TypedSql value) =>
        value.Type is SqlType.Null or SqlType.Text or SqlType.Any;

    private static bool IsIntegerText(TypedSql value) =>
        value.Has(SqlTraits.IntegerText)
        || (
            value.Has(SqlTraits.StringLiteral)
            && long.TryParse((string)value.Value!, CultureInfo.InvariantCulture, out _)
        );

    private static bool IsNumericText(TypedSql value) =>
        value.Has(SqlTraits.StringLiteral | SqlTraits.NumericText | SqlTraits.IntegerText);

    private static bool IsTextFor(TypedSql value, SqlType type) =>
        value.Type is SqlType.Text
        && !value.Has(SqlTraits.StringLiteral)
        && !(IsNumericText(value) && type is >= SqlType.Integer and <= SqlType.Double)
        && !(value.Has(SqlTraits.NumericText) && type is >= SqlType.Date and <= SqlType.Timestamp);

    private static SqlType UntypedCommonType(IReadOnlyList<TypedSql> values)
    {
        if (values.Any(value => value.Type is SqlType.Text))
            return SqlType.Text;
        return values.Any(value => value.Type is SqlType.Any) ? SqlType.Any : SqlType.Null;
    }

    private static SqlType CommonType(List<TypedSql> typed, string user)
    {
        var first = typed[0];
        if (typed.Find(value => value.IsTemporal != first.IsTemporal) is { } other)
            throw Mismatch(user, first, other);

        // Within numbers and within dates, SqlType lists the wider type later.
        var widest = typed.Max(value => value.Type);
        if (
            widest is SqlType.Months
            && typed.Find(value => value.Type != widest) is { } fixedLength
        )
            throw Mismatch(user, typed.Find(value => value.Type == widest)!, fixedLength);

        var hasFraction = typed.Exists(value => value.Type is SqlType.Decimal or SqlType.Double);
        return widest is SqlType.Interval && hasFraction ? SqlType.Double : widest;
    }

    private static TypedSql Convert(TypedSql value, SqlType type, int scale)
    {
        var converted =
            type is SqlType.Interval && value.IsNumeric
                ? DaysToInterval(value)
                : Casts.To(value, type, scale);
        return converted.Type == type
            ? converted
            : throw new SqlExpressionException(
                $"{SqlExpressionException.Show($"{value.Value}")} is an interval in calendar months, which must be written as INTERVAL n MONTH"
            );
    }

    private static SqlExpressionException Mismatch(string user, TypedSql left, TypedSql right) =>
        new(
            $"{user} cannot combine {left.TypeName} and {right.TypeName}; convert one of them with CAST{(left.IsTemporal || right.IsTemporal ? ", or write a date in single quotes, as in '2025-03-01'" : "")}"
        );
}
