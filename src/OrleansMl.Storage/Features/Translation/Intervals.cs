using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Creates intervals from literals and amounts.</summary>
internal static partial class Intervals
{
    /// <summary>Translates <c>INTERVAL (amount) unit</c>. DuckDB drops the fraction of all units above seconds.</summary>
    public static TypedSql Of(TypedSql amount, string unit)
    {
        unit = SqlCalendar.Canonical(unit);
        var number = Conversions.ToDouble(amount, "INTERVAL");
        if (SqlCalendar.MonthsOf(unit) is { } months)
            return number.Map<double>(SqlType.Months, value => checked((long)value * months));

        var length = SqlCalendar.LengthOf(unit)!.Value;
        return number.Map<double>(SqlType.Interval, value =>
            unit is "second" or "millisecond"
                ? Math.Round(value * length)
                : Math.Truncate(value) * length
        );
    }

    /// <summary>Parses a literal such as '90 minutes', '1 day 02:00:00' or '1 year 6 months'.</summary>
    public static TypedSql Parse(string text)
    {
        var match = Literal().Match(text);
        var amounts = match.Groups["amount"].Captures;
        if (amounts.Count == 0 && !match.Groups["hours"].Success)
            throw Invalid(text);

        var months = 0.0;
        var microseconds =
            (Clock("hours") * SqlCalendar.Hour)
            + (Clock("minutes") * SqlCalendar.Minute)
            + (Clock("seconds") * SqlCalendar.Second);
        for (var i = 0; i < amounts.Count; i++)
        {
            var amount = double.Parse(amounts[i].ValueSpan, CultureInfo.InvariantCulture);
            var unit = SqlCalendar.Canonical(match.Groups["unit"].Captures[i].Value);
            if (SqlCalendar.MonthsOf(unit) is { } count)
                months += amount * count;
            else
                microseconds += amount * (SqlCalendar.LengthOf(unit) ?? throw Invalid(text));
        }

        if (months == 0)
            return TypedSql.Constant(SqlType.Interval, Math.Round(microseconds)) with
            {
                Traits =
                    text.Contains('-', StringComparison.Ordinal)
                    && text.Trim().Split(' ').Length > 2
                        ? SqlTraits.IntervalSum
                        : SqlTraits.None,
            };

        return microseconds == 0 && double.IsInteger(months) && Math.Abs(months) < int.MaxValue
            ? TypedSql.Constant(SqlType.Months, (long)months)
            : throw new SqlExpressionException(
                $"the interval {SqlExpressionException.Show(text)} mixes months with days or hours; use one interval per unit, for example: order_date + INTERVAL 1 MONTH + INTERVAL 2 DAY"
            );

        double Clock(string part) =>
            match.Groups[part] is { Success: true } group
                ? double.Parse(group.ValueSpan, CultureInfo.InvariantCulture)
                : 0;
    }

    private static SqlExpressionException Invalid(string text) =>
        new(
            $"expected an interval such as '3 days' or '1 hour 30 minutes', got {SqlExpressionException.Show(text)}"
        );

    [GeneratedRegex(
        """
            ^\s* (?> (?<amount>-?[0-9]+(?:\.[0-9]+)?) \s* (?<unit>[A-Za-z]+) \s* )*
            (?: (?<hours>[0-9]+) : (?<minutes>[0-5][0-9]) (?: : (?<seconds>[0-5][0-9](?:\.[0-9]+)?) )? \s* )? $
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Literal();
}
