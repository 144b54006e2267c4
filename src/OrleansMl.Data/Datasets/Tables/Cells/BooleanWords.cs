namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Pairs of words for false and true.</summary>
internal static class BooleanWords
{
    private const int Plain = 2;

    private static readonly (string False, string True)[] Pairs =
    [
        ("false", "true"),
        ("no", "yes"),
        ("n", "y"),
        ("f", "t"),
        ("off", "on"),
        ("nein", "ja"),
        ("n", "j"),
        ("nee", "ja"),
        ("non", "oui"),
        ("no", "sí"),
        ("no", "si"),
        ("falsch", "wahr"),
        ("faux", "vrai"),
        ("falso", "verdadero"),
    ];

    /// <summary>The pair that two values are, false first, in their own spelling; null where they are none.</summary>
    /// <param name="first">A value.</param>
    /// <param name="second">Another; null where the column has but one, which suffices of the plainest words.</param>
    public static (string False, string True)? Of(string first, string? second)
    {
        foreach (var (no, yes) in second is null ? Pairs.AsSpan(0, Plain) : Pairs)
        {
            if (Is(first, no) && (second is null || Is(second, yes)))
                return (first, second ?? Like(yes, first));
            if (Is(first, yes) && (second is null || Is(second, no)))
                return (second ?? Like(no, first), first);
        }
        return null;
    }

    /// <summary>Whether a column's only value may turn out to be one of a pair.</summary>
    public static bool IsHalf(string word) => Pairs.Any(p => Is(word, p.False) || Is(word, p.True));

    /// <summary>Reads any of the words, and 1 and 0.</summary>
    public static bool TryParse(ReadOnlySpan<char> cell, out bool value)
    {
        value = cell is "1";
        if (value || cell is "0")
            return true;
        foreach (var (no, yes) in Pairs)
        {
            value = cell.Equals(yes, StringComparison.OrdinalIgnoreCase);
            if (value || cell.Equals(no, StringComparison.OrdinalIgnoreCase))
                return true;
        }
        return false;
    }

    private static bool Is(string word, string other) =>
        word.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static string Like(string word, string other) =>
        char.IsLower(other[0]) ? word
        : other.Length > 1 && char.IsLower(other[1]) ? char.ToUpperInvariant(word[0]) + word[1..]
        : word.ToUpperInvariant();
}
