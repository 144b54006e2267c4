using System.Globalization;
using System.Text;
using static System.FormattableString;

namespace OrleansMl.Core.Parsing;

/// <summary>Limits a string to a number of characters as a reader counts them: an emoji or an accented letter is one.</summary>
public static class TextLimit
{
    // One character can have any number of code points, and PostgreSQL indexes at most 2,700 bytes.
    private const int BytesPerCharacter = 10;

    /// <summary>Returns what is wrong with a string, or null. PostgreSQL's text cannot contain NUL.</summary>
    public static string? FindProblem(string text, int max)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Contains('\0', StringComparison.Ordinal))
            return Describe(max, "a NUL character");
        if (text.Length > 0 && text.Length <= max)
            return null;

        var characters = new StringInfo(text).LengthInTextElements;
        if (characters == 0 || characters > max)
            return Describe(max, Invariant($"a string of {characters} characters"));

        var bytes = Encoding.UTF8.GetByteCount(text);
        return bytes > max * BytesPerCharacter
            ? Invariant($"expected at most {max * BytesPerCharacter} bytes in UTF-8, got {bytes}.")
            : null;
    }

    private static string Describe(int max, string got) =>
        Invariant($"expected 1 to {max} characters without NUL (U+0000), got {got}.");
}
