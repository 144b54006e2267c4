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
    public static List<TextWord> Of(Rune[] text, IReadOnlyList<TextToken> tokens)
    {
        // Tokens count UTF-16 code units.
        int[] offsets =
        [
            .. text.SelectMany((rune, i) => Enumerable.Repeat(i, rune.Utf16SequenceLength)),
            text.Length,
        ];

        List<TextWord> words = [];
        foreach (var (position, token) in tokens.Index())
        {
            var (start, end) = (offsets[token.Start], offsets[token.End]);
            while (start < end && Rune.IsWhiteSpace(text[start]))
                start++;
            while (start < end && Rune.IsWhiteSpace(text[end - 1]))
                end--;
            if (start == end)
                continue;

            // A tokenizer that strips accents leaves them out of its ranges.
            while (end < text.Length && IsMark(text[end]))
                end++;

            if (
                words is [.., var last]
                && (start < last.End || (Joins(text[start - 1]) && Joins(text[start])))
            )
                words[^1] = last with { End = Math.Max(last.End, end) };
            else
                words.Add(new(position, start, end));
        }

        return words;
    }

    private static bool IsMark(Rune letter) =>
        Rune.GetUnicodeCategory(letter)
            is UnicodeCategory.NonSpacingMark
                or UnicodeCategory.SpacingCombiningMark
                or UnicodeCategory.EnclosingMark;

    // Thai, Lao, Japanese and Chinese have no spaces between their words.
    private static bool Joins(Rune letter) =>
        (Rune.IsLetterOrDigit(letter) || IsMark(letter))
        && letter.Value
            is not (
                (>= 0xE00 and <= 0xEFF)
                or (>= 0x3000 and <= 0x9FFF)
                or (>= 0xF900 and <= 0xFAFF)
                or (>= 0x20000 and <= 0x3FFFF)
            );
}
