using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Values;

/// <summary>
/// The single definition of how a raw value becomes a category, key, number, boolean or date. <c>docs/reference/values.md</c> describes it,
/// and the Python and TypeScript SDKs pass the same test vectors.
/// </summary>
public static partial class ValueText
{
    // A double holds every integer below this one.
    private const long ExactIntegers = 1L << 53;
    private const int LongestDate = 64;
    private const int HourStart = 11;

    private static readonly char[] Padding =
    [
        '\uFEFF',
        .. Enumerable.Range(0, '\u3000' + 1).Select(code => (char)code).Where(char.IsWhiteSpace),
    ];

    private static readonly SearchValues<char> NumberLetters = SearchValues.Create(
        "0123456789.,+-/:%０１２３４５６７８９．，＋－／：％ \u3000"
    );

    private static readonly string[] DateFormats =
    [
        "yyyy-MM-dd",
        "yyyy-MM-dd HH:mmK",
        "yyyy-MM-dd HH:mm:ss.FFFFFFFK",
        "yyyy-MM-ddTHH:mmK",
        "yyyy-MM-ddTHH:mm:ss.FFFFFFFK",
        "yyyy-MM-dd HH:mmzz",
        "yyyy-MM-dd HH:mm:ss.FFFFFFFzz",
        "yyyy-MM-ddTHH:mmzz",
        "yyyy-MM-ddTHH:mm:ss.FFFFFFFzz",
    ];

    /// <summary>
    /// Removes surrounding white space, replaces non-breaking spaces, composes accents (NFC) and narrows a full-width number. Keys are
    /// stored in this form, so a change needs a new format of feature files.
    /// </summary>
    public static string Normalize(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (Ascii.IsValid(text))
            return text.Trim();

        var letters = text.Trim(Padding)
            .Replace('\u00A0', ' ')
            .Replace('\u202F', ' ')
            .ToCharArray();
        NarrowNumber(letters);
        text = new string(letters);

        // Most text has no character from U+0300 on, and need not load the tables.
        return text.AsSpan().ContainsAnyExceptInRange('\0', '\u02FF')
            ? UnicodeTables.ToNfc(text)
            : text;
    }

    /// <summary>Returns whether <see cref="Normalize"/> certainly keeps some UTF-8, without decoding it.</summary>
    public static bool IsPlain(ReadOnlySpan<byte> text) =>
        text.IsEmpty || (text[0] > ' ' && text[^1] > ' ' && Ascii.IsValid(text));

    /// <summary>Returns the form in which categories and keys are compared. Data frames write 7 as 7.0 in a column with missing values.</summary>
    public static string ToKey(string text)
    {
        text = Normalize(text);
        return text.EndsWith('0') && ZeroFraction().IsMatch(text)
            ? text[..text.IndexOf('.')]
            : text;
    }

    /// <summary>Reads a finite decimal number, or <c>true</c> and <c>false</c> as 1 and 0; null for anything else.</summary>
    public static double? ToNumber(string text)
    {
        text = Normalize(text);
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            return double.IsFinite(number) ? number : null;

        return bool.TryParse(text, out var flag) ? Convert.ToDouble(flag) : null;
    }

    /// <summary>Reads a number without a fraction; null for anything else.</summary>
    public static long? ToInteger(string text)
    {
        text = Normalize(text);
        if (
            long.TryParse(
                text,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out var integer
            )
        )
            return integer;

        return
            ToNumber(text) is > -ExactIntegers and < ExactIntegers and var number
            && double.IsInteger(number)
            ? (long)number
            : null;
    }

    /// <summary>Reads a word of <see cref="BooleanText"/>, or a number that equals 1 or 0; null for anything else.</summary>
    public static bool? ToBoolean(string text) =>
        BooleanText.ReadWord(Normalize(text))
        ?? ToNumber(text) switch
        {
            1 => true,
            0 => false,
            _ => null,
        };

    /// <summary>Reads an ISO 8601 date, with a space or <c>T</c> before its time; null for anything else. An offset converts it to UTC.</summary>
    public static DateTime? ToDate(ReadOnlySpan<char> text)
    {
        text = text.Trim(Padding);
        if (text.Length > LongestDate)
            return null;

        if (!Ascii.IsValid(text) || Nanoseconds().IsMatch(text))
            text = Nanoseconds().Replace(Normalize(text.ToString()), "");

        // .NET reads 24:00 as the next midnight, but the other SDKs do not.
        if (text.Length > HourStart && text[HourStart..].StartsWith("24"))
            return null;

        return DateTime.TryParseExact(
            text,
            DateFormats,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
            out var date
        )
            ? date
            : null;
    }

    /// <summary>Writes a date as a category or key, without the time at midnight.</summary>
    public static string Format(DateTime date) =>
        date.ToString(FormatOf(date), CultureInfo.InvariantCulture);

    /// <summary>Returns the format string of <see cref="Format"/>.</summary>
    public static string FormatOf(DateTime date) =>
        date.TimeOfDay == TimeSpan.Zero ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss.FFFFFF";

    /// <summary>Converts a full-width number or date to ASCII in place. Other text is unchanged.</summary>
    public static void NarrowNumber(Span<char> text)
    {
        if (text.ContainsAnyExcept(NumberLetters) || !text.ContainsAnyInRange('０', '９'))
            return;

        foreach (ref var letter in text)
            letter = Narrow(letter);
    }

    /// <summary>Converts a full-width character to ASCII.</summary>
    public static char Narrow(char letter) =>
        letter switch
        {
            >= '！' and <= '～' => (char)(letter - '！' + '!'),
            '\u3000' => ' ',
            _ => letter,
        };

    [GeneratedRegex(@"^-?[0-9]+\.0+\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ZeroFraction();

    [GeneratedRegex(@"(?<=\.[0-9]{6})[0-9]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Nanoseconds();
}
