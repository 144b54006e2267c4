using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Reduces the spellings of an identifier to one. Pseudonyms are stored, so the result of <see cref="Normalize"/> must never change.</summary>
public static partial class IdentifierText
{
    private const int MaxNumberLength = 64;

    /// <summary>
    /// Composes accents, and writes an integer such as <c>68213.0</c> or <c>68,213</c> as plain digits. Leading zeros and phone numbers stay.
    /// </summary>
    /// <param name="value">The identifier.</param>
    /// <param name="decimalMark">The file's decimal mark; null if it is unknown.</param>
    public static string Normalize(string value, char? decimalMark)
    {
        var plain = Plain(value);
        return PhoneDigits(plain) is null ? Integer(plain, decimalMark) ?? plain : plain;
    }

    /// <summary>Returns a value as the import of a text file stores it in a text column.</summary>
    internal static string Plain(string value)
    {
        value = value.Trim();
        if (Ascii.IsValid(value))
            return value;

        var letters = PlainText.Of(value).ToCharArray();
        ValueText.NarrowNumber(letters);
        return new(letters);
    }

    /// <summary>Returns the digits of an international phone number; null for any other text.</summary>
    internal static string? PhoneDigits(string text) =>
        text is ['+', ..] && Phone().IsMatch(text)
            ? string.Concat(text.Where(char.IsAsciiDigit))
            : null;

    /// <summary>Returns the digits of the integer that a text stands for; null if there is none, or if it depends on an unknown mark.</summary>
    internal static string? Integer(string text, char? decimalMark)
    {
        if (
            text is not [(>= '0' and <= '9') or '+' or '-' or '\u2212', ..]
            || text.Length > MaxNumberLength
        )
            return null;
        if (!text.AsSpan().ContainsAnyExceptInRange('0', '9'))
            return text;
        if (decimalMark is { } mark)
            return Digits(Parse(text, mark));

        var point = Parse(text, '.');
        var comma = Parse(text, ',');
        if (!point.Success)
            return text.Count('.') == 3 && IPAddress.TryParse(text, out _) ? null : Digits(comma);

        var digits = Digits(point);
        return (Digits(comma) ?? digits) == digits ? digits : null;
    }

    private static Match Parse(string text, char mark) =>
        Number()
            .Match(
                mark == ','
                    ? string.Concat(
                        text.Select(symbol =>
                            symbol switch
                            {
                                ',' => '.',
                                '.' => ',',
                                _ => symbol,
                            }
                        )
                    )
                    : text
            );

    private static string? Digits(Match number)
    {
        if (!number.Success)
            return null;

        var integer = string.Concat(number.Groups["integer"].Value.Where(char.IsAsciiDigit));
        var exponent = number.Groups["exponent"];
        var length =
            integer.Length
            + (exponent.Success ? int.Parse(exponent.Value, CultureInfo.InvariantCulture) : 0);
        var digits = (integer + number.Groups["fraction"].Value).PadRight(length, '0');
        if (digits.AsSpan(length).ContainsAnyExcept('0'))
            return null;

        digits = digits[..length].TrimStart('0');
        if (digits.Length == 0)
            return "0";
        return number.Groups["minus"].Success ? $"-{digits}" : digits;
    }

    // An exponent needs a decimal mark or a sign, because 12e3 may be a hexadecimal ID.
    [GeneratedRegex(
        @"^(\+|(?<minus>[-\u2212]))?(?<integer>0|[1-9][0-9]*|[1-9][0-9]{0,2}(?<group>[, '\u2019\u2009])[0-9]{3}(\k<group>[0-9]{3})*|[1-9][0-9]?(,[0-9]{2})+,[0-9]{3})"
            + @"(\.(?<fraction>[0-9]*)([eE]\+?(?<exponent>[0-9]{1,3}))?|[eE]\+(?<exponent>[0-9]{1,3}))?\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Number();

    [GeneratedRegex(
        @"^\+[1-9]([ ()/-]{0,2}[0-9]){7,14}\z",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Phone();
}
