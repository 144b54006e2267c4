using OrleansMl.Core.Datasets.Calendars;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>
/// Parses common date formats: 2024-01-15, 15.1.2024, 15/01/24, 1/15/2024, 15 Jan 2024, January 15, 2024, 15. März 2024. An optional time is
/// converted to UTC by its offset.
/// </summary>
internal static class DateText
{
    private const int Shortest = 6;
    private const int Longest = 48;

    private const string Weekdays = "mon tue wed thu fri sat sun";

    /// <summary>Finds a cell's possible interpretations as a date.</summary>
    public static bool TryRead(ReadOnlySpan<char> cell, out DateCell found)
    {
        found = default;
        if (cell.Length is < Shortest or > Longest || !char.IsLetterOrDigit(cell[0]))
            return false;
        var rest = cell;
        if (!char.IsAsciiDigit(rest[0]) && IsWeekday(TakeWord(rest)))
        {
            rest = rest[TakeWord(rest).Length..].TrimStart(",. ");
            if (rest.IsEmpty)
                return false;
        }
        if (!TryDay(ref rest, out found))
            return false;
        if (rest.IsEmpty)
            return true;
        if (!TryTime(rest, out var time, out var offset))
            return false;
        found = found with
        {
            DayFirst = found.DayFirst + time,
            MonthFirst = found.MonthFirst + time,
            Offset = offset * TimeSpan.MicrosecondsPerMinute,
        };
        return true;
    }

    private static bool TryDay(ref ReadOnlySpan<char> rest, out DateCell found)
    {
        found = default;
        var name = MonthNames.NumberOf(TakeWord(rest));
        if (name > 0)
        {
            rest = rest[TakeWord(rest).Length..].TrimStart("-./ ");
            var at = TakeNumber(ref rest, out var digits);
            return digits is 1 or 2
                && TrySeparator(ref rest, withOrdinal: true)
                && TryWithYear(ref rest, name, at, out found);
        }
        var first = TakeNumber(ref rest, out var firstDigits);
        if (rest.IsEmpty || firstDigits is not (1 or 2 or 4))
            return false;
        var mark = rest[0];
        // The spaces in 15. März 2024 and 15. 1. 2024 are optional.
        var behind = mark == '.' ? rest[1..].TrimStart(' ') : rest[1..];
        if (char.IsLetter(mark) || mark == ' ' || (behind.Length > 0 && char.IsLetter(behind[0])))
            return firstDigits < 4 && TryNamed(ref rest, first, out found);
        if (mark is not ('-' or '/' or '.'))
            return false;
        rest = behind;
        var second = TakeNumber(ref rest, out var secondDigits);
        if (secondDigits is not (1 or 2) || rest.IsEmpty || rest[0] != mark)
            return false;
        rest = mark == '.' ? rest[1..].TrimStart(' ') : rest[1..];
        var third = TakeNumber(ref rest, out var thirdDigits);
        if (firstDigits == 4)
            return thirdDigits is 1 or 2 && TryKnown(first, second, third, out found);
        // 3.11.12 is a version, 3-11-12 may be anything.
        var isShort =
            thirdDigits == 2 && (mark == '/' || (mark == '.' && firstDigits + secondDigits == 4));
        if (thirdDigits != 4 && !isShort)
            return false;
        var year = isShort ? 2000 + third : third;
        // Dates separated by periods are never month-first.
        var dayFirst = Of(year, second, first);
        found = new DateCell(dayFirst, mark == '.' ? dayFirst : Of(year, first, second))
        {
            ShortYear = isShort ? third : null,
        };
        return found.DayFirst is not null || found.MonthFirst is not null;
    }

    // 15 Jan 2024, 15-Jan-24, 15. Januar 2024, 15 de enero de 2024; 15th of January would be prose.
    private static bool TryNamed(ref ReadOnlySpan<char> rest, int day, out DateCell found)
    {
        found = default;
        if (!TrySeparator(ref rest, withOrdinal: true))
            return false;
        var word = TakeWord(rest);
        var month = MonthNames.NumberOf(word);
        if (month == 0)
            return false;
        rest = rest[word.Length..];
        return TrySeparator(ref rest, withOrdinal: false)
            && TryWithYear(ref rest, month, day, out found);
    }

    private static bool TrySeparator(ref ReadOnlySpan<char> rest, bool withOrdinal)
    {
        if (withOrdinal && TakeWord(rest) is "st" or "nd" or "rd" or "th")
            rest = rest[2..];
        rest = rest.TrimStart("-./, ");
        if (rest.StartsWith("de "))
            rest = rest[3..];
        return !rest.IsEmpty;
    }

    private static bool TryWithYear(
        ref ReadOnlySpan<char> rest,
        int month,
        int day,
        out DateCell found
    )
    {
        var year = TakeNumber(ref rest, out var digits);
        var isDate = TryKnown(digits == 2 ? 2000 + year : year, month, day, out found);
        found = found with { ShortYear = digits == 2 ? year : null };
        return isDate && digits is 2 or 4;
    }

    private static bool TryKnown(int year, int month, int day, out DateCell found)
    {
        var date = Of(year, month, day);
        found = new DateCell(date, date);
        return date is not null;
    }

    private static long? Of(int year, int month, int day) =>
        year is > 0 and < 10_000
        && month is > 0 and < 13
        && day > 0
        && day <= DateTime.DaysInMonth(year, month)
            ? (new DateTime(year, month, day).Ticks - DateTime.UnixEpoch.Ticks)
                / TimeSpan.TicksPerMicrosecond
            : null;

    private static bool TryTime(ReadOnlySpan<char> rest, out long microseconds, out int offset)
    {
        microseconds = 0;
        offset = 0;
        if (rest[0] is not ('T' or 't' or ' ' or ','))
            return false;
        rest = rest[1..].Trim();
        var hours = TakeNumber(ref rest, out var digits);
        if (digits is not (1 or 2) || hours > 24 || !TryMinutesOrSeconds(ref rest, out var minutes))
            return false;
        var seconds = 0L;
        if (rest is [':', ..] && !TryMinutesOrSeconds(ref rest, out seconds))
            return false;
        var part = 0L;
        if (rest is ['.' or ',', >= '0' and <= '9', ..])
        {
            rest = rest[1..];
            var scale = 100_000L;
            for (; rest is [>= '0' and <= '9', ..]; rest = rest[1..], scale /= 10)
                part += (rest[0] - '0') * scale;
        }
        rest = rest.TrimStart();
        if (TryAmPm(ref rest, out var afternoon))
        {
            if (hours is 0 or > 12)
                return false;
            hours = (hours % 12) + (afternoon ? 12 : 0);
        }
        if (hours == 24 && minutes + seconds + part > 0)
            return false;
        if (!TryOffset(rest, out offset))
            return false;
        microseconds = ((((hours * 60L) + minutes - offset) * 60) + seconds) * 1_000_000 + part;
        return true;
    }

    private static bool TryMinutesOrSeconds(ref ReadOnlySpan<char> rest, out long value)
    {
        value = 0;
        if (rest is not [':', ..])
            return false;
        rest = rest[1..];
        value = TakeNumber(ref rest, out var digits);
        return digits == 2 && value < 60;
    }

    private static bool TryAmPm(ref ReadOnlySpan<char> rest, out bool afternoon)
    {
        afternoon = rest is ['P' or 'p', ..];
        var length = rest switch
        {
            ['A' or 'a' or 'P' or 'p', 'M' or 'm', ..] => 2,
            ['A' or 'a' or 'P' or 'p', '.', 'M' or 'm', '.', ..] => 4,
            _ => 0,
        };
        rest = rest[length..].TrimStart();
        return length > 0;
    }

    // The offset in minutes ahead of UTC.
    private static bool TryOffset(ReadOnlySpan<char> rest, out int minutes)
    {
        minutes = 0;
        if (rest is "" or "Z" or "z" or "UTC" or "GMT")
            return true;
        if (rest is not ['+' or '-', ..])
            return false;
        var sign = rest[0] == '-' ? -1 : 1;
        rest = rest[1..];
        var number = TakeNumber(ref rest, out var digits);
        if (digits == 4 && rest.IsEmpty)
            minutes = (number / 100 * 60) + (number % 100);
        else if (digits == 2 && rest.IsEmpty)
            minutes = number * 60;
        else if (digits == 2 && TryMinutesOrSeconds(ref rest, out var more))
            minutes = (number * 60) + (int)more;
        else
            return false;
        minutes *= sign;
        return rest.IsEmpty && Math.Abs(minutes) <= 14 * 60;
    }

    private static int TakeNumber(ref ReadOnlySpan<char> rest, out int digits)
    {
        var value = 0;
        for (
            digits = 0;
            digits < rest.Length && char.IsAsciiDigit(rest[digits]) && digits < 5;
            digits++
        )
            value = (value * 10) + (rest[digits] - '0');
        rest = rest[digits..];
        return value;
    }

    private static ReadOnlySpan<char> TakeWord(ReadOnlySpan<char> text)
    {
        var length = 0;
        while (length < text.Length && char.IsLetter(text[length]))
            length++;
        return text[..length];
    }

    private static bool IsWeekday(ReadOnlySpan<char> word) =>
        word.Length is > 2 and < 10
        && Weekdays.AsSpan().Contains(word[..3], StringComparison.OrdinalIgnoreCase)
        && (word.Length == 3 || word.EndsWith("day", StringComparison.OrdinalIgnoreCase));
}
