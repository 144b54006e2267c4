namespace OrleansMl.Updates.Values;

/// <summary>The spellings of true and false that imports, predictions and evaluations accept.</summary>
public static class BooleanText
{
    private static readonly (string False, string True)[] Words =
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

    /// <summary>The words that belong together. The first two pairs are false/true and no/yes.</summary>
    public static ReadOnlySpan<(string False, string True)> Pairs => Words;

    /// <summary>Reads one of the words in any letter case, or 1 or 0; null for anything else.</summary>
    public static bool? Read(ReadOnlySpan<char> text) =>
        text switch
        {
            "1" or "1.0" => true,
            "0" or "0.0" => false,
            _ => ReadWord(text),
        };

    /// <summary>Reads one of the words in any letter case; null for anything else.</summary>
    public static bool? ReadWord(ReadOnlySpan<char> text)
    {
        foreach (var (no, yes) in Words)
        {
            if (text.Equals(yes, StringComparison.OrdinalIgnoreCase))
                return true;
            if (text.Equals(no, StringComparison.OrdinalIgnoreCase))
                return false;
        }
        return null;
    }
}
