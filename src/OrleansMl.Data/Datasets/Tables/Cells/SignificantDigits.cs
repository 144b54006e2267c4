using System.Globalization;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Checks whether a 64-bit float keeps the digits of the text that it was parsed from.</summary>
internal static class SignificantDigits
{
    /// <summary>Every decimal with this many digits survives a round trip through a 64-bit float.</summary>
    public const int AlwaysKept = 15;

    /// <summary>Returns whether an export would print the same digits.</summary>
    public static bool AreShortest(ReadOnlySpan<char> text, double value) =>
        Of(text) == Of(value.ToString("R", CultureInfo.InvariantCulture));

    /// <summary>Returns whether the text is the float printed at any precision, such as NumPy's <c>%.18e</c>.</summary>
    public static bool AreKept(ReadOnlySpan<char> text, double value)
    {
        var digits = Of(text);
        return digits.Length <= AlwaysKept
            || AreShortest(text, value)
            || digits
                == Of(
                    value.ToString(Invariant($"E{digits.Length - 1}"), CultureInfo.InvariantCulture)
                );
    }

    private static string Of(ReadOnlySpan<char> text)
    {
        Span<char> digits = stackalloc char[Math.Min(text.Length, NumberText.LongestCore)];
        var count = 0;
        foreach (var letter in text)
        {
            if (count == digits.Length || (count > 0 && letter is 'e' or 'E'))
                break;
            if (char.IsAsciiDigit(letter))
                digits[count++] = letter;
        }
        return digits[..count].Trim('0').ToString();
    }
}
