using System.Buffers;

namespace OrleansMl.Core.Datasets.Normalization;

/// <summary>Normalizes look-alike text: decomposed accents, non-breaking spaces and full-width digits.</summary>
public static class PlainText
{
    private const char FirstCombining = '\u0300';
    private const char FullWidth = '\uFF00';
    private const char LastWide = '\uFF5E';

    // Offset from a full-width character to its ASCII form.
    private const int AsciiOffset = FullWidth - ' ';

    private static readonly SearchValues<char> NumberLetters = SearchValues.Create(
        "0123456789.,+-/:%０１２３４５６７８９．，＋－／：％ \u3000"
    );

    /// <summary>Normalizes a value.</summary>
    public static string Of(ReadOnlySpan<char> value)
    {
        var text = value.ToString();
        if (value.IndexOfAnyInRange('\u00A0', char.MaxValue) < 0)
            return text;
        text = text.Replace('\u00A0', ' ').Replace('\u202F', ' ');
        return value.IndexOfAnyInRange(FirstCombining, char.MaxValue) < 0
            ? text
            : Accents.Join(text);
    }

    /// <summary>Checks whether a value may be a number or date in full-width characters.</summary>
    public static bool MayBeWide(char first) => first > FullWidth;

    /// <summary>Converts a full-width number or date to ASCII in place. Other text is unchanged.</summary>
    public static void Narrow(Span<char> value)
    {
        if (value.ContainsAnyExcept(NumberLetters) || !value.ContainsAnyInRange('０', '９'))
            return;
        foreach (ref var letter in value)
            letter = Narrow(letter);
    }

    /// <summary>Converts a full-width character to ASCII.</summary>
    public static char Narrow(char letter) =>
        letter switch
        {
            > FullWidth and <= LastWide => (char)(letter - AsciiOffset),
            '\u3000' => ' ',
            _ => letter,
        };
}
