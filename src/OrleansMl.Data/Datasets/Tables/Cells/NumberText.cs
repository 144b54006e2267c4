using System.Globalization;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>
/// Parses common number formats: a decimal point or comma; thousands separated by the other mark, spaces or apostrophes; a percent or currency
/// sign on either side; and an exponent.
/// </summary>
internal static class NumberText
{
    public const char Point = '.';
    public const char Comma = ',';
    public const string Percent = "%";

    /// <summary>More digits than any 64-bit number's text needs.</summary>
    public const int LongestCore = 400;

    private const char Minus = '\u2212';

    // E.164 allows 15 digits. Below 8, a value with a plus sign is more likely a signed number.
    private const int MinPhoneDigits = 8;
    private const int MaxPhoneDigits = 15;

    private static readonly string[] Currencies =
    [
        "$",
        "€",
        "£",
        "¥",
        "₹",
        "₽",
        "₩",
        "₺",
        "₴",
        "₫",
        "₪",
        "฿",
        "R$",
        "zł",
        "Kč",
        "kr",
        "Ft",
        "EUR",
        "USD",
        "GBP",
        "CHF",
        "JPY",
        "SEK",
        "NOK",
        "DKK",
        "PLN",
        "CZK",
        "HUF",
        "INR",
        "CNY",
        "CAD",
        "AUD",
    ];

    /// <summary>Checks whether a cell is a number under either decimal mark.</summary>
    public static bool IsNumber(ReadOnlySpan<char> cell) => TryRead(cell, out _);

    /// <summary>Checks whether a number has the form of an international phone number, such as +447700900123.</summary>
    public static bool IsPhoneNumber(ReadOnlySpan<char> cell)
    {
        if (cell is not ['+', >= '1' and <= '9', ..])
            return false;

        var digits = 0;
        foreach (var letter in cell[1..])
        {
            if (char.IsAsciiDigit(letter))
                digits++;
            else if (!char.IsWhiteSpace(letter))
                return false;
        }
        return digits is >= MinPhoneDigits and <= MaxPhoneDigits;
    }

    /// <summary>Checks whether a number has the form of the version 1.10, which would become 1.1.</summary>
    public static bool HasTrailingZero(ReadOnlySpan<char> cell) =>
        cell is [.., '0']
        && cell.IndexOf(Point) is > 0 and var point
        && cell[(point + 1)..].ContainsAnyExcept('0');

    /// <summary>Checks whether a number starts with a plus or minus sign.</summary>
    public static bool HasSign(ReadOnlySpan<char> cell) => cell is ['+' or '-' or Minus, ..];

    /// <summary>Finds a cell's possible interpretations as a number.</summary>
    public static bool TryRead(ReadOnlySpan<char> cell, out NumberCell found)
    {
        found = default;
        if (!TryStripSymbols(cell, out var core, out _, out var sign))
            return false;
        var point = ShapeOf(core, Point);
        // Without either mark both readings are the same.
        var comma = core.IndexOfAny(Point, Comma) < 0 ? point : ShapeOf(core, Comma);
        found = new NumberCell(point, comma, sign);
        return point.IsNumber || comma.IsNumber;
    }

    /// <summary>Parses a finite number with a known decimal mark.</summary>
    public static bool TryParse(ReadOnlySpan<char> cell, char mark, out double value) =>
        TryParse(cell, mark, out value, out _);

    /// <summary>Parses a 64-bit integer and also returns its percent or currency sign.</summary>
    public static bool TryParse(
        ReadOnlySpan<char> cell,
        char mark,
        out double value,
        out string? sign
    )
    {
        value = 0;
        if (!TryStripSymbols(cell, out var core, out var negative, out sign))
            return false;
        if (!ShapeOf(core, mark).IsNumber)
            return false;
        Span<char> plain = stackalloc char[LongestCore];
        var known = double.TryParse(
            Plain(core, mark, plain),
            NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
            CultureInfo.InvariantCulture,
            out value
        );
        value = negative ? -value : value;
        return known && double.IsFinite(value);
    }

    /// <summary>Parses a number for use in messages; NaN if invalid.</summary>
    public static double ValueOf(ReadOnlySpan<char> cell, char mark) =>
        TryParse(cell, mark, out double value) ? value : double.NaN;

    /// <summary>Parses a 64-bit integer with a known decimal mark.</summary>
    public static bool TryParse(ReadOnlySpan<char> cell, char mark, out long value) =>
        TryParse(cell, mark, out value, out _);

    /// <summary>Parses a 64-bit integer and also returns its percent or currency sign.</summary>
    public static bool TryParse(
        ReadOnlySpan<char> cell,
        char mark,
        out long value,
        out string? sign
    )
    {
        value = 0;
        if (!TryStripSymbols(cell, out var core, out var negative, out sign))
            return false;
        var shape = ShapeOf(core, mark);
        if (!shape.IsNumber || shape.HasDecimals)
            return false;
        Span<char> plain = stackalloc char[LongestCore + 1];
        var whole = core.IndexOf(mark) is var at and >= 0 ? core[..at] : core;
        var digits = Plain(whole, mark, plain[1..]);
        plain[0] = '-';
        return long.TryParse(
            negative ? plain[..(digits.Length + 1)] : digits,
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out value
        );
    }

    // Strips signs, spaces, percent and currency symbols.
    private static bool TryStripSymbols(
        ReadOnlySpan<char> cell,
        out ReadOnlySpan<char> core,
        out bool negative,
        out string? sign
    )
    {
        core = cell.Trim();
        negative = false;
        sign = null;
        if (core.IsEmpty || core.Length > LongestCore)
            return false;
        var signs = TakeSign(ref core, ref negative) + TakeLateSign(ref core, ref negative);
        if (core.IsEmpty)
            return false;
        if (!IsCore(core[0]) || !IsCore(core[^1]))
        {
            // Reject words early: a number starts or ends with a digit.
            if (
                !char.IsAsciiDigit(core[0])
                && !char.IsAsciiDigit(core[^1])
                && core[^1] != Percent[0]
            )
                return false;
            if (core[^1] == Percent[0])
            {
                core = core[..^1].TrimEnd();
                sign = Percent;
            }
            else
            {
                sign = TakeCurrency(ref core);
                if (sign is null)
                    return false;
            }
            signs += TakeSign(ref core, ref negative);
        }
        return signs < 2 && !core.IsEmpty && IsCore(core[0]) && IsCore(core[^1]);
    }

    private static bool IsCore(char letter) =>
        char.IsAsciiDigit(letter) || letter is Point or Comma;

    private static int TakeSign(ref ReadOnlySpan<char> core, ref bool negative)
    {
        if (core.IsEmpty || core[0] is not ('-' or '+' or Minus))
            return 0;
        negative |= core[0] != '+';
        core = core[1..].TrimStart();
        return 1;
    }

    // Accounting notation for negatives: (1.6) and 1.6-.
    private static int TakeLateSign(ref ReadOnlySpan<char> core, ref bool negative)
    {
        if (core is not (['(', .., ')'] or [>= '0' and <= '9', .., '-' or Minus]))
            return 0;
        core = core[0] == '(' ? core[1..^1].Trim() : core[..^1].TrimEnd();
        negative = true;
        return 1;
    }

    private static string? TakeCurrency(ref ReadOnlySpan<char> core)
    {
        foreach (var currency in Currencies)
        {
            if (core.StartsWith(currency, StringComparison.Ordinal))
                core = core[currency.Length..].TrimStart();
            else if (core.EndsWith(currency, StringComparison.Ordinal))
                core = core[..^currency.Length].TrimEnd();
            else
                continue;
            return currency;
        }
        return null;
    }

    private static NumberShape ShapeOf(ReadOnlySpan<char> core, char mark)
    {
        var at = 0;
        var digits = 0;
        var run = 0;
        var groups = 0;
        var part = '\0';
        var pairs = false;
        for (; at < core.Length; at++)
        {
            var letter = core[at];
            if (char.IsAsciiDigit(letter))
            {
                digits++;
                run++;
                continue;
            }
            if (letter == mark || letter is 'e' or 'E')
                break;
            letter = PartOf(letter, mark);
            // Digit groups: one to three digits, then threes; or Indian style, with twos before the final three.
            var isPair = groups > 0 && run == 2 && part == Comma;
            if (
                letter == '\0'
                || (
                    groups > 0
                    && (letter != part || (run != 3 && !isPair) || (groups > 1 && pairs != isPair))
                )
                || (groups == 0 && (run is < 1 or > 3 || core[0] == '0'))
            )
                return default;
            pairs |= isPair;
            part = letter;
            groups++;
            run = 0;
        }
        if (groups > 0 && (run != 3 || (pairs && core.IndexOf(part) > 2)))
            return default;
        var decimals = 0;
        var isWhole = true;
        var hasMark = at < core.Length && core[at] == mark;
        if (hasMark)
            for (at++; at < core.Length && char.IsAsciiDigit(core[at]); at++)
            {
                decimals++;
                isWhole &= core[at] == '0';
            }
        if (digits + decimals == 0)
            return default;
        var hasExponent = at < core.Length;
        if (hasExponent && !IsExponent(core[at..]))
            return default;
        return new NumberShape(
            true,
            !isWhole || hasExponent,
            groups > 0,
            digits,
            digits > 1 && core[0] == '0' && !hasMark && !hasExponent
        );
    }

    private static bool IsExponent(ReadOnlySpan<char> text)
    {
        var power = text[1..];
        if (power is ['+' or '-', ..])
            power = power[1..];
        return text[0] is 'e' or 'E'
            && power.Length is > 0 and < 5
            && power.IndexOfAnyExceptInRange('0', '9') < 0;
    }

    // Returns the thousands separator valid with this decimal mark, normalizing space and apostrophe variants.
    private static char PartOf(char letter, char mark) =>
        letter switch
        {
            ' ' or '\u00A0' or '\u202F' or '\u2009' => ' ',
            '\'' or '\u2019' => '\'',
            Point when mark == Comma => Point,
            Comma when mark == Point => Comma,
            _ => '\0',
        };

    // Rewrites the number in invariant form.
    private static ReadOnlySpan<char> Plain(ReadOnlySpan<char> core, char mark, Span<char> plain)
    {
        var length = 0;
        foreach (var letter in core)
            if (letter == mark)
                plain[length++] = Point;
            else if (char.IsAsciiLetterOrDigit(letter) || letter is '+' or '-')
                plain[length++] = letter;
        return plain[..length];
    }
}
