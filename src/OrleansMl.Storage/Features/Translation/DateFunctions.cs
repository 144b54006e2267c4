using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Translates DuckDB's date functions.</summary>
internal static class DateFunctions
{
    /// <summary>Returns null if there is no such function.</summary>
    public static TypedSql? TryTranslate(string name, IReadOnlyList<TypedSql> arguments)
    {
        var user = $"{name}()";
        return (name, arguments) switch
        {
            ("date_part" or "datepart", [var part, var value]) => Part(
                UnitOf(part, user),
                value,
                user
            ),
            ("date_trunc" or "datetrunc", [var unit, _]) => Time(1)
                .Map(SqlType.Timestamp, Truncation(UnitOf(unit, user))),
            ("date_diff" or "datediff", [var unit, _, _]) => TypedSql.Call(
                SqlType.Integer,
                Time(1),
                Time(2),
                Boundaries(UnitOf(unit, user))
            ),
            ("date_add", [_, var amount]) => Arithmetic.Binary("+", Time(0), amount),
            ("date", [{ IsTemporal: true } time]) => Casts.To(time, SqlType.Date),
            ("epoch_ms", [{ Type: SqlType.Integer }]) => FromNumber(1_000),
            ("epoch_ms", [_]) => Time(0).Map<long>(SqlType.Integer, time => time / 1_000),
            ("epoch_us", [_]) => Time(0).Map<long>(SqlType.Integer, time => time),
            ("to_timestamp", [_]) => FromNumber(SqlCalendar.Second),
            ("make_date", [_, _, _]) => TypedSql.Call(
                SqlType.Date,
                [.. arguments.Select(argument => Conversions.ToInteger(argument, user))],
                values => SqlCalendar.DateOf((long)values[0]!, (long)values[1]!, (long)values[2]!)
            ),
            ("last_day", [_]) => Time(0).Map<long>(SqlType.Date, time => LastDay(time)),
            ("dayname", [_]) => Time(0).Map(SqlType.Text, TimestampFormat.Compile("%A")),
            ("monthname", [_]) => Time(0).Map(SqlType.Text, TimestampFormat.Compile("%B")),
            ("strftime", [_, _, ..]) => Strftime(arguments),
            (
                "to_years"
                    or "to_months"
                    or "to_weeks"
                    or "to_days"
                    or "to_hours"
                    or "to_minutes"
                    or "to_seconds",
                [var amount]
            ) => Intervals.Of(amount, name[3..]),
            (_, [var value]) when IsPartFunction(name) => Part(
                SqlCalendar.Canonical(name),
                value,
                user
            ),
            _ => null,
        };

        TypedSql Time(int index) => Conversions.ToTimestamp(arguments[index], user);

        TypedSql FromNumber(long unit) =>
            Conversions
                .ToDouble(arguments[0], user)
                .Map<double>(SqlType.Timestamp, count => SqlCalendar.Add(0, count * unit));
    }

    private static bool IsPartFunction(string name) =>
        name is "epoch" or "weekday" or "weekofyear" or "dayofmonth"
        || SqlCalendar.PartOf(name) is not null;

    private static string UnitOf(TypedSql unit, string user) =>
        unit.Value is string name
            ? SqlCalendar.Canonical(name)
            : throw new SqlExpressionException(
                $"the first argument of {user} must be a time unit in single quotes, such as 'day'"
            );

    private static TypedSql Part(string part, TypedSql value, string user)
    {
        if (value.Type is SqlType.Interval)
            return IntervalPart(part, value);

        var time = Conversions.ToTimestamp(value, user);
        if (part is "epoch")
            return time.Map<long>(SqlType.Double, each => each / (double)SqlCalendar.Second);

        var extract = SqlCalendar.PartOf(part) ?? throw Unsupported(user, part);
        return time.Map<long>(SqlType.Integer, each => extract(SqlCalendar.ToDateTime(each)));
    }

    private static TypedSql IntervalPart(string part, TypedSql interval)
    {
        if (part is "epoch")
            return interval.Map<double>(SqlType.Double, each => each / SqlCalendar.Second);

        long? enclosing = part switch
        {
            "day" => long.MaxValue,
            "hour" => SqlCalendar.Day,
            "minute" => SqlCalendar.Hour,
            "second" or "millisecond" or "microsecond" => SqlCalendar.Minute,
            _ => null,
        };
        if (enclosing is not { } modulus || !interval.Has(SqlTraits.Difference))
            throw new SqlExpressionException(
                $"cannot extract the date part {SqlExpressionException.Show(part)} from this interval. Use date_diff() instead. For the interval's length in seconds, use epoch()"
            );

        var length = SqlCalendar.LengthOf(part)!.Value;
        return interval.Map<double>(SqlType.Integer, each => (long)each % modulus / length);
    }

    private static Func<long, object?> Truncation(string unit)
    {
        if (SqlCalendar.MonthsOf(unit) is { } months)
            return time => SqlCalendar.StartOfMonth(SqlCalendar.MonthIndex(time) / months * months);

        // 1970 began on a Thursday, and weeks begin on Monday.
        var shift = unit is "week" ? 3 * SqlCalendar.Day : 0;
        var length = SqlCalendar.LengthOf(unit) ?? throw Unsupported("date_trunc()", unit);
        return time => SqlCalendar.Floor(time + shift, length) - shift;
    }

    /// <summary>Counts the unit's boundaries between two times; for weeks, DuckDB counts full runs of seven calendar days.</summary>
    private static Func<long, long, object?> Boundaries(string unit)
    {
        if (SqlCalendar.MonthsOf(unit) is { } months)
            return (start, end) =>
                (SqlCalendar.MonthIndex(end) / months) - (SqlCalendar.MonthIndex(start) / months);

        var length = SqlCalendar.LengthOf(unit) ?? throw Unsupported("date_diff()", unit);
        var step = Math.Min(length, SqlCalendar.Day);
        return (start, end) =>
            (SqlCalendar.Floor(end, step) - SqlCalendar.Floor(start, step)) / length;
    }

    private static long LastDay(long time)
    {
        var date = SqlCalendar.ToDateTime(time);
        return SqlCalendar.DateOf(
            date.Year,
            date.Month,
            DateTime.DaysInMonth(date.Year, date.Month)
        );
    }

    private static TypedSql Strftime(IReadOnlyList<TypedSql> arguments)
    {
        var isFormatLast =
            arguments is [_, { Value: string last }]
            && last.Contains('%', StringComparison.Ordinal);
        var (format, time) =
            isFormatLast || arguments[0].IsTemporal
                ? (arguments[1], Conversions.ToTimestamp(arguments[0], "strftime()"))
                : (arguments[0], arguments[1]);
        if (format.Value is not string text)
            throw new SqlExpressionException(
                "strftime() needs a format in single quotes, such as '%Y-%m'"
            );

        var parts = TimestampFormat.Split(text).ToList();
        var specifiers = parts.Where(part => part.IsSpecifier).Select(part => part.Text).ToList();
        var isSqlite =
            ReferenceEquals(format, arguments[0])
            && (
                arguments.Count > 2
                || !time.IsTemporal
                || specifiers.Exists(SqliteFunctions.IsOwnSpecifier)
            );
        if (!isSqlite && arguments.Count > 2)
            throw new SqlExpressionException(
                "strftime() accepts modifiers only if the format is its first argument"
            );

        var result = isSqlite
            ? SqliteFunctions.Strftime(arguments, specifiers)
            : time.Map(SqlType.Text, TimestampFormat.Compile(text));
        var isInteger = parts.TrueForAll(part =>
            part.IsSpecifier
            && "dGHIjmMsSuUVwWyY".Contains(part.Text.LastOrDefault(), StringComparison.Ordinal)
        );
        return result with { Traits = isInteger ? SqlTraits.IntegerText : SqlTraits.NumericText };
    }

    private static SqlExpressionException Unsupported(string user, string unit) =>
        new(
            $"{user} does not support {SqlExpressionException.Show(unit)}; expected a unit such as year, quarter, month, week, day, hour, minute or second"
        );
}
