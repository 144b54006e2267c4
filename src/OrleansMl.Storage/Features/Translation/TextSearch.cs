using OrleansMl.Storage.Features.Syntax;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Bounds searches in strings, whose worst case takes the product of the two lengths.</summary>
internal static class TextSearch
{
    public const long MaxSteps = 1 << 27;

    /// <summary>A search for a substring compares this many characters in one step.</summary>
    private const int VectorLength = 32;

    /// <summary>A literal of this length is fast enough for any text.</summary>
    private const int ShortPattern = 8;

    private const int MaxComputedPattern = 1_000;

    public static SqlExpressionException TooSlow(long text, long pattern) =>
        new(
            Invariant(
                $"searching {text:N0} characters for a pattern of {pattern:N0} would take too long; shorten one of them"
            )
        );

    public static bool IsShort(TypedSql pattern) =>
        pattern.Value is string { Length: <= ShortPattern };

    /// <summary>Returns a text once it is known that a substring can be found in it in time.</summary>
    public static string Checked(string text, string part) =>
        (long)(text.Length - part.Length) * part.Length <= MaxSteps * VectorLength
            ? text
            : throw TooSlow(text.Length, part.Length);

    /// <summary>Adds checks to the operands of a search that SQLite runs, and that therefore cannot be interrupted.</summary>
    public static TypedSql[] Guard(TypedSql text, TypedSql pattern)
    {
        text = Conversions.ToText(text);
        pattern = Conversions.ToText(pattern);
        if (IsShort(pattern))
            return [text, pattern];

        var length = (pattern.Value as string)?.Length ?? MaxComputedPattern;
        return
        [
            text.Map<string>(SqlType.Text, value =>
                (long)value.Length * length <= MaxSteps
                    ? value
                    : throw TooSlow(value.Length, length)
            ),
            pattern.Map<string>(SqlType.Text, value =>
                value.Length <= length
                    ? value
                    : throw new SqlExpressionException(
                        Invariant(
                            $"expected a computed pattern of at most {length:N0} characters, got {value.Length:N0}"
                        )
                    )
            ),
        ];
    }
}
