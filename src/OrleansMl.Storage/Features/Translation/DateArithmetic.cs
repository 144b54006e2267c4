using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>
/// Translates arithmetic on dates and intervals. A date column may be DuckDB's DATE or TIMESTAMP, so both sets of rules apply: integers
/// and intervals can be added, and a difference is an interval that also counts as a number of days.
/// </summary>
internal static class DateArithmetic
{
    /// <summary>Returns null if the operation is on plain numbers.</summary>
    public static TypedSql? TryTranslate(string name, TypedSql left, TypedSql right)
    {
        if (name is "+" && right.IsTemporal && !left.IsTemporal)
            return OnTimestamp(name, right, left);
        if (name is "-" && right.IsTemporal && left.Has(SqlTraits.StringLiteral))
            return OnTimestamp(name, Casts.To(left, SqlType.Timestamp), right);
        if (name is "+" or "-" && left.IsTemporal)
            return OnTimestamp(name, left, right);
        if (name is "-" && right.IsTemporal && left.Type is SqlType.Null)
            return TypedSql.Null;
        if (left.Type is SqlType.Months || right.Type is SqlType.Months)
            return OnMonths(name, left, right);
        if (left.Type is SqlType.Interval)
            return OnInterval(name, left, right);
        if (right.Type is not SqlType.Interval || name is not ("+" or "-" or "*"))
            return null;

        return name is "-"
            ? OnInterval("+", Arithmetic.Unary("-", right), left)
            : OnInterval(name, right, left);
    }

    private static TypedSql OnTimestamp(string name, TypedSql time, TypedSql other)
    {
        if (other.Has(SqlTraits.StringLiteral))
        {
            var isDate =
                name is "-" && ((string)other.Value!).TrimStart() is [_, _, _, _, '-' or '/', ..];
            other = Casts.To(other, isDate ? SqlType.Timestamp : SqlType.Interval);
        }

        if (name is "-" && other.IsTemporal)
            return Difference(time, other);

        var sign = name is "+" ? 1 : -1;
        return other.Type switch
        {
            SqlType.Null => TypedSql.Null,
            SqlType.Integer => TypedSql.Call<long>(time.Type, time, other, (start, days) =>
                SqlCalendar.Add(start, sign * (double)days * SqlCalendar.Day)
            ),
            SqlType.Months => TypedSql.Call<long>(SqlType.Timestamp, time, other, (start, months) =>
                SqlCalendar.AddMonths(start, checked(sign * months))
            ),
            SqlType.Interval => TypedSql.Call(SqlType.Timestamp, [time, other], values =>
                SqlCalendar.Add((long)values[0]!, sign * (double)values[1]!)
            ),
            _ => throw new SqlExpressionException(
                $"'{name}' cannot combine {time.TypeName} and {other.TypeName}; add an integer number of days, or an interval such as INTERVAL 90 MINUTE"
            ),
        };
    }

    private static TypedSql Difference(TypedSql end, TypedSql start)
    {
        if (end.Type is SqlType.Date && start.Type is SqlType.Date)
            return TypedSql.Call<long>(SqlType.Integer, end, start, (a, b) =>
                (a - b) / SqlCalendar.Day
            );

        return TypedSql.Call<long>(SqlType.Interval, end, start, (a, b) => (double)(a - b)) with
        {
            Traits = SqlTraits.Difference,
        };
    }

    private static TypedSql OnMonths(string name, TypedSql left, TypedSql right)
    {
        var isSum = name is "+" or "-" && left.Type == right.Type;
        var isMultiple =
            name is "*" && (left.Type is SqlType.Integer || right.Type is SqlType.Integer);
        if (!isSum && !isMultiple)
            throw new SqlExpressionException(
                $"'{name}' cannot combine {left.TypeName} and {right.TypeName}, because months have no fixed length. Add each interval to the date separately"
            );

        var months = Arithmetic.Binary(
            name,
            left with
            {
                Type = SqlType.Integer,
            },
            right with
            {
                Type = SqlType.Integer,
            }
        );
        return months with { Type = SqlType.Months };
    }

    private static TypedSql? OnInterval(string name, TypedSql interval, TypedSql other)
    {
        var microseconds = interval with { Type = SqlType.Double };
        if (name is "*" or "/" && other.IsNumeric)
            return Arithmetic.Binary(name, microseconds, other) with
            {
                Type = SqlType.Interval,
                Traits = interval.Traits & SqlTraits.IntervalSum,
            };

        // For DATE columns the difference is an integer, and // truncates.
        if (name is "//" && other.Type is SqlType.Integer)
            return Arithmetic
                .Binary(name, Casts.To(interval, SqlType.Double), other)
                .Map<double>(SqlType.Integer, value => checked((long)value));

        if (name is "+" or "-" or "%" && other.Type is SqlType.Integer)
            return Combine(Conversions.DaysToInterval(other));
        if (name is not ("+" or "-"))
            return null;

        if (other.Has(SqlTraits.StringLiteral))
            return Arithmetic.Binary(name, interval, Casts.To(other, SqlType.Interval));
        return other.Type is SqlType.Interval
            ? Combine(other) with
            {
                Traits = SqlTraits.IntervalSum,
            }
            : null;

        TypedSql Combine(TypedSql second) =>
            Arithmetic
                .Binary(name, microseconds, second with { Type = SqlType.Double })
                .Map<double>(SqlType.Interval, value => double.IsNaN(value) ? null : value);
    }
}
