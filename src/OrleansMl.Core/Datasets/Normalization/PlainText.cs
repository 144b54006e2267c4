using System.Buffers;

namespace OrleansMl.Core.Datasets.Normalization;

/// <summary>Writes alike what looks alike: letters whose accents are stored apart, spaces that don't break, digits of full width.</summary>
public static class PlainText
{
    private const char FirstCombining = '\u0300';
    private const char FullWidth = '\uFF00';
    private const char LastWide = '\uFF5E';

    // From a character of full width to the usual one.
    private const int ToUsual = FullWidth - ' ';

    private static readonly SearchValues<char> NumberLetters = SearchValues.Create(
        "0123456789.,+-/:%０１２３４５６７８９．，＋－／：％ \u3000"
    );

    /// <summary>A value's text.</summary>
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

    /// <summary>Whether a value may be a number or date in letters of full width.</summary>
    public static bool MayBeWide(char first) => first > FullWidth;

    /// <summary>Writes a number or date with the usual digits, in its place; texts stay.</summary>
    public static void Narrow(Span<char> value)
    {
        if (value.ContainsAnyExcept(NumberLetters) || !value.ContainsAnyInRange('０', '９'))
            return;
        foreach (ref var letter in value)
            letter = Narrow(letter);
    }

    /// <summary>A letter in its usual width.</summary>
    public static char Narrow(char letter) =>
        letter switch
        {
            > FullWidth and <= LastWide => (char)(letter - ToUsual),
            '\u3000' => ' ',
            _ => letter,
        };
}
