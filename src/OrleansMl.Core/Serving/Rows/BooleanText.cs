namespace OrleansMl.Core.Serving.Rows;

/// <summary>The usual spellings of true and false.</summary>
internal static class BooleanText
{
    private static readonly string[] True = ["true", "1", "yes", "y", "t", "on", "1.0"];
    private static readonly string[] False = ["false", "0", "no", "n", "f", "off", "0.0"];

    /// <summary>What a text says, in any letter case; null: neither.</summary>
    public static bool? Read(ReadOnlySpan<char> text) =>
        Contains(True, text) ? true
        : Contains(False, text) ? false
        : null;

    private static bool Contains(string[] words, ReadOnlySpan<char> text)
    {
        foreach (var word in words)
        {
            if (text.Equals(word, StringComparison.OrdinalIgnoreCase))
                return true;
        }
        return false;
    }
}
