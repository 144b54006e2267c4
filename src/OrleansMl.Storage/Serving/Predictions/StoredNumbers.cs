using System.Globalization;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// The text of a stored outcome's number. In an application, release 0.7.0 wrote it in the host's culture, such as <c>35,73</c>. That text
/// has no group separators, so the reported value can be recovered exactly. Every reader of the column must use <see cref="Parse"/>.
/// </summary>
internal static class StoredNumbers
{
    private const char ArabicDecimalSeparator = '\u066B';
    private const char MinusSign = '\u2212';

    public static string? Format(double? number) =>
        number?.ToString("R", CultureInfo.InvariantCulture);

    /// <summary>Returns null for text that is no number, so that its outcome does not count.</summary>
    public static double? Parse(string? text) =>
        text is null ? null : ParseInvariant(text) ?? ParseInvariant(ToInvariant(text));

    private static double? ParseInvariant(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    // Right-to-left cultures surround their signs with invisible marks.
    private static string ToInvariant(string text) =>
        string.Concat(
                text.Where(character =>
                    char.GetUnicodeCategory(character) is not UnicodeCategory.Format
                )
            )
            .Replace(',', '.')
            .Replace(ArabicDecimalSeparator, '.')
            .Replace(MinusSign, '-');
}
