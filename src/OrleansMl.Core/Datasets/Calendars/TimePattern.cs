using System.Globalization;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>
/// Text with fields in braces, such as <c>{Y}-W{WW}</c>. The fields are Y (year), y (year of the century), H (half year), Q (quarter),
/// M (month), N (month name), W (week), P (period), J (day of the year), D (day), h, m and s. A repeated letter pads with zeros.
/// </summary>
internal sealed class TimePattern(string pattern)
{
    private const int YearDigits = 4;

    // Literal text is at the even positions, and fields are at the odd ones.
    private readonly string[] _parts = pattern.Split(['{', '}']);

    /// <summary>Returns a pattern with another letter for a field.</summary>
    public static string Rename(string text, char from, char to) =>
        string.Concat(
            text.Split(['{', '}'])
                .Select((part, i) => i % 2 == 0 ? part : $"{{{part.Replace(from, to)}}}")
        );

    public bool Has(char letter) =>
        pattern.AsSpan().Contains(['{', letter], StringComparison.Ordinal);

    /// <summary>Returns the text of each field; null if the text does not match. Punctuation, letter case and padding may differ.</summary>
    public Dictionary<char, string>? Match(string text)
    {
        Dictionary<char, string> fields = [];
        var at = 0;
        foreach (var (i, part) in _parts.Index())
        {
            if (i % 2 == 0)
            {
                foreach (var letter in part.Where(char.IsLetter))
                {
                    if (
                        Take(char.IsLetter, 1) is not [var found]
                        || char.ToUpperInvariant(found) != char.ToUpperInvariant(letter)
                    )
                        return null;
                }
                continue;
            }

            var value = part[0] switch
            {
                'N' => Take(char.IsLetter, text.Length),
                'Y' => Take(char.IsAsciiDigit, YearDigits),
                _ => Take(char.IsAsciiDigit, Math.Max(2, part.Length)),
            };
            var splitsNumber =
                _parts[i + 1].Length > 0 && at < text.Length && char.IsAsciiDigit(text[at]);
            if (value.Length == 0 || splitsNumber)
                return null;
            fields[part[0]] = value;
        }
        return Take(char.IsLetterOrDigit, 1).Length == 0 ? fields : null;

        string Take(Func<char, bool> fits, int limit)
        {
            while (at < text.Length && !char.IsLetterOrDigit(text[at]))
                at++;
            var start = at;
            while (at < text.Length && at - start < limit && fits(text[at]))
                at++;
            return text[start..at];
        }
    }

    public string Write(string? monthName, Func<char, int> valueOf) =>
        string.Concat(
            _parts.Select(
                (part, i) =>
                    i % 2 == 0 ? part
                    : part is "N" ? monthName
                    : valueOf(part[0])
                        .ToString(CultureInfo.InvariantCulture)
                        .PadLeft(part.Length, '0')
            )
        );
}
