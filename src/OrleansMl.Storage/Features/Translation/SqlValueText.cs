using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Core.Datasets;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Converts values to and from text as DuckDB's casts do.</summary>
internal static partial class SqlValueText
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    public static bool ParseBoolean(string text) =>
        text.ToLowerInvariant() switch
        {
            "true" or "t" or "yes" or "y" or "1" => true,
            "false" or "f" or "no" or "n" or "0" => false,
            _ => throw NotA("a boolean (true, false, yes, no, 1 or 0)", text),
        };

    public static long ParseInteger(string text)
    {
        var digits = WithoutSeparators(text).Trim();
        var style = digits.ToLowerInvariant() switch
        {
            ['0', 'x', ..] => NumberStyles.AllowHexSpecifier,
            ['0', 'b', ..] => NumberStyles.AllowBinarySpecifier,
            _ => NumberStyles.None,
        };
        if (style is not NumberStyles.None)
            return ulong.TryParse(digits.AsSpan(2), style, Invariant, out var bits)
                ? checked((long)bits)
                : throw NotA("an integer", text);

        return decimal.TryParse(digits, NumberStyles.Float, Invariant, out var number)
            ? (long)Math.Round(number, MidpointRounding.AwayFromZero)
            : throw NotA("an integer", text);
    }

    public static double ParseDecimal(string text, int scale) =>
        decimal.TryParse(WithoutSeparators(text), NumberStyles.Float, Invariant, out var number)
            ? (double)Math.Round(number, Math.Min(scale, 28), MidpointRounding.AwayFromZero)
            : throw NotA("a number", text);

    public static double ParseDouble(string text) =>
        WithoutSeparators(text).Trim().ToLowerInvariant() switch
        {
            "inf" or "+inf" => double.PositiveInfinity,
            "-inf" => double.NegativeInfinity,
            var digits
                when double.TryParse(digits, NumberStyles.Float, Invariant, out var number) =>
                number,
            _ => throw NotA("a number", text),
        };

    /// <summary>Parses a date with an optional time and UTC offset.</summary>
    /// <returns>The time as it is written and the offset, both in microseconds.</returns>
    public static (long Local, long Offset) ParseTimestamp(string text)
    {
        var match = TimestampPattern().Match(text);
        var year = Part("year");
        var month = Part("month");
        var day = Part("day");
        var fraction = int.Parse(match.Groups["fraction"].Value.PadRight(6, '0')[..6], Invariant);
        var seconds = (Part("hour") * 3600L) + (Part("minute") * 60) + Part("second");
        var time = (seconds * SqlCalendar.Second) + fraction;
        if (
            year < 1
            || month is < 1 or > 12
            || day < 1
            || day > DateTime.DaysInMonth(year, month)
            || time > SqlCalendar.Day
        )
            throw NotA("a date or timestamp such as '2025-03-01' or '2025-03-01 12:00:00'", text);

        var offset = (Part("hours") * SqlCalendar.Hour) + (Part("minutes") * SqlCalendar.Minute);
        return (
            SqlCalendar.InRange(SqlCalendar.DateOf(year, month, day) + time),
            match.Groups["sign"].Value is "-" ? -offset : offset
        );

        int Part(string name) =>
            match.Groups[name] is { Success: true } group
                ? int.Parse(group.ValueSpan, Invariant)
                : 0;
    }

    public static string FormatTimestamp(long microseconds) =>
        microseconds % SqlCalendar.Day == 0
            ? $"{DatasetDates.Format(microseconds)} 00:00:00"
            : DatasetDates.Format(microseconds);

    /// <summary>The shortest text that reads back as the value: 2.0, 0.0001, 1e-05, 1e+16.</summary>
    public static string Format(double value)
    {
        if (double.IsNaN(value))
            return "nan";
        if (double.IsInfinity(value))
            return value > 0 ? "inf" : "-inf";

        var text = value.ToString("R", Invariant).ToLowerInvariant();
        // .NET switches to an exponent one power of ten earlier.
        if (text.EndsWith("e+15", StringComparison.Ordinal))
            text = decimal.Parse(text, NumberStyles.Float, Invariant).ToString(Invariant);
        return text.AsSpan().ContainsAny('.', 'e') ? text : $"{text}.0";
    }

    private static string WithoutSeparators(string text) => DigitSeparator().Replace(text, "");

    private static SqlExpressionException NotA(string expected, string text) =>
        new($"expected {expected}, got {SqlExpressionException.Show(text)}");

    [GeneratedRegex("(?<=[0-9])_(?=[0-9])", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex DigitSeparator();

    [GeneratedRegex(
        """
            ^\s* (?<year>[0-9]{4}) (?<separator>[-/]) (?<month>[0-9]{1,2}) \k<separator> (?<day>[0-9]{1,2})
            (?: [\ T] (?<hour>[0-9]{1,2}) : (?<minute>[0-5]?[0-9]) (?: : (?<second>[0-5]?[0-9]) (?:\.(?<fraction>[0-9]+))? )?
                (?: Z | \ UTC | (?<sign>[+-]) (?<hours>[0-9]{2}) (?: :? (?<minutes>[0-9]{2}) )? )? )?
            \s*$
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex TimestampPattern();
}
