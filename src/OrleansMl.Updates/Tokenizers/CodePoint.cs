using System.Text;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>A character of normalized text, with the UTF-16 range of the original text that it came from.</summary>
internal readonly record struct CodePoint(int Value, int Start, int End)
{
    public Rune Rune => new(Value);

    public bool IsWhiteSpace => Rune.IsWhiteSpace(Rune);

    /// <summary>Decodes UTF-16. An unpaired surrogate becomes U+FFFD.</summary>
    public static CodePoint[] Decode(ReadOnlySpan<char> text)
    {
        var points = new List<CodePoint>(text.Length);
        var start = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            points.Add(new(rune.Value, start, start + rune.Utf16SequenceLength));
            start += rune.Utf16SequenceLength;
        }

        return [.. points];
    }

    public static string Join(ReadOnlySpan<CodePoint> points)
    {
        Span<char> text =
            points.Length <= 128 ? stackalloc char[2 * points.Length] : new char[2 * points.Length];
        var length = 0;
        foreach (var point in points)
        {
            length += point.Rune.EncodeToUtf16(text[length..]);
        }

        return new string(text[..length]);
    }

    /// <summary>Returns the characters of <paramref name="text"/>, each with this character's range.</summary>
    public IEnumerable<CodePoint> ReplaceWith(string text)
    {
        var start = Start;
        var end = End;
        return text.EnumerateRunes().Select(rune => new CodePoint(rune.Value, start, end));
    }
}
