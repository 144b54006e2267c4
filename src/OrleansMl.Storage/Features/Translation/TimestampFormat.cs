using System.Globalization;
using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>DuckDB's strftime formats.</summary>
internal static class TimestampFormat
{
    /// <summary>Splits a format into its specifiers (without the %) and the text between them.</summary>
    public static IEnumerable<(string Text, bool IsSpecifier)> Split(string format)
    {
        for (var position = 0; position < format.Length; )
        {
            var percent = format.IndexOf('%', position);
            if (percent != position)
            {
                var end = percent < 0 ? format.Length : percent;
                yield return (format[position..end], false);
                position = end;
                continue;
            }

            var length = format.AsSpan(position).StartsWith("%-") ? 3 : 2;
            position = Math.Min(position + length, format.Length);
            yield return (format[(percent + 1)..position], true);
        }
    }

    public static Func<long, object?> Compile(string format)
    {
        var parts = Split(format)
            .Select(part => part.IsSpecifier ? WriterOf(part.Text) : _ => part.Text)
            .ToList();
        return microseconds =>
        {
            var time = SqlCalendar.ToDateTime(microseconds);
            return string.Concat(parts.Select(write => write(time)));
        };
    }

    private static Func<DateTime, string> WriterOf(string specifier) =>
        specifier switch
        {
            "%" => _ => "%",
            "a" => Pattern("ddd"),
            "A" => Pattern("dddd"),
            "b" or "h" => Pattern("MMM"),
            "B" => Pattern("MMMM"),
            "c" => Pattern("yyyy-MM-dd HH:mm:ss"),
            "d" => Pattern("dd"),
            "-d" => Pattern("%d"),
            "f" => Pattern("ffffff"),
            "g" => Pattern("fff"),
            "G" => Number(ISOWeek.GetYear, 4),
            "H" => Pattern("HH"),
            "-H" => Pattern("%H"),
            "I" => Pattern("hh"),
            "-I" => Pattern("%h"),
            "j" => Number(time => time.DayOfYear, 3),
            "-j" => Number(time => time.DayOfYear, 1),
            "m" => Pattern("MM"),
            "-m" => Pattern("%M"),
            "M" => Pattern("mm"),
            "-M" => Pattern("%m"),
            "p" => Pattern("tt"),
            "S" => Pattern("ss"),
            "-S" => Pattern("%s"),
            "T" or "X" => Pattern("HH:mm:ss"),
            "u" => Number(time => SqlCalendar.DaysSinceMonday(time) + 1, 1),
            "U" => Number(time => (time.DayOfYear + 6 - (int)time.DayOfWeek) / 7, 2),
            "V" => Number(ISOWeek.GetWeekOfYear, 2),
            "w" => Number(time => (int)time.DayOfWeek, 1),
            "W" => Number(time => (time.DayOfYear + 6 - SqlCalendar.DaysSinceMonday(time)) / 7, 2),
            "x" => Pattern("yyyy-MM-dd"),
            "y" => Pattern("yy"),
            "-y" => Pattern("%y"),
            "Y" => Pattern("yyyy"),
            _ => throw new SqlExpressionException(
                $"strftime() does not support '%{specifier}'; common specifiers are %Y, %m, %d, %H, %M and %S"
            ),
        };

    private static Func<DateTime, string> Pattern(string pattern) =>
        time => time.ToString(pattern, CultureInfo.InvariantCulture);

    private static Func<DateTime, string> Number(Func<DateTime, int> part, int digits) =>
        time => part(time).ToString(CultureInfo.InvariantCulture).PadLeft(digits, '0');
}
