using System.Globalization;
using System.Text;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>The unit that gets a tag, as <see cref="Contracts.Federated.TokenEncoding.TokenClassificationType"/> defines it.</summary>
/// <param name="Token">The position of its first token, which carries the tag.</param>
/// <param name="Start">The offset of its first character, in code points.</param>
/// <param name="End">The offset after its last character.</param>
internal readonly record struct TextWord(int Token, int Start, int End)
{
    /// <summary>Groups a text's tokens into words.</summary>
    public static List<TextWord> Of(
        Rune[] text,
        IReadOnlyList<TextToken> tokens,
        bool joinsCompounds
    )
    {
        var joins = Array.ConvertAll(text, Joins);
        if (joinsCompounds)
            JoinCompounds(text, joins);

        // Tokens count UTF-16 code units.
        int[] offsets =
        [
            .. text.SelectMany((rune, i) => Enumerable.Repeat(i, rune.Utf16SequenceLength)),
            text.Length,
        ];

        List<TextWord> words = [];
        foreach (var (position, token) in tokens.Index())
        {
            var start = offsets[token.Start];
            var end = offsets[token.End];
            while (start < end && Rune.IsWhiteSpace(text[start]))
                start++;
            while (start < end && Rune.IsWhiteSpace(text[end - 1]))
                end--;
            if (start == end)
                continue;

            // A tokenizer that strips accents leaves them out of its ranges.
            while (end < text.Length && IsMark(text[end]))
                end++;

            if (words is [.., var last] && (start < last.End || (joins[start - 1] && joins[start])))
                words[^1] = last with { End = Math.Max(last.End, end) };
            else
                words.Add(new(position, start, end));
        }

        return words;
    }

    /// <summary>Returns whether an offset lies between two characters of one word.</summary>
    public static bool IsInside(Rune[] text, int offset) =>
        offset > 0 && offset < text.Length && Joins(text[offset - 1]) && Joins(text[offset]);

    /// <summary>Marks the punctuation between two parts of a word, and the sign before a mention, hashtag or ticker symbol.</summary>
    private static void JoinCompounds(Rune[] text, bool[] joins)
    {
        for (var end = text.Length - 1; end > 0; end--)
        {
            if (!Joins(text[end]))
                continue;

            var start = end;
            while (
                start > 0
                && text[start - 1].Value is > ' ' and < 0x7F and not '\''
                && !Joins(text[start - 1])
            )
                start--;

            if (start > 0 && Joins(text[start - 1]))
                joins.AsSpan(start..end).Fill(true);
            else if (text[end - 1].Value is '@' or '#' or '$')
                joins[end - 1] = true;
        }
    }

    private static bool IsMark(Rune letter) =>
        Rune.GetUnicodeCategory(letter)
            is UnicodeCategory.NonSpacingMark
                or UnicodeCategory.SpacingCombiningMark
                or UnicodeCategory.EnclosingMark;

    // Thai, Lao, Japanese and Chinese have no spaces between their words.
    public static bool Joins(Rune letter) =>
        (Rune.IsLetterOrDigit(letter) || IsMark(letter))
        && letter.Value
            is not (
                (>= 0xE00 and <= 0xEFF)
                or (>= 0x3000 and <= 0x9FFF)
                or (>= 0xF900 and <= 0xFAFF)
                or (>= 0x20000 and <= 0x3FFFF)
            );
}
