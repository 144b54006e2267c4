using System.Text;
using System.Text.Json;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>The pre-tokenizers of <c>tokenizer.json</c>, which split normalized text into non-empty words.</summary>
internal static class PreTokenizers
{
    public const string WordCharacters = @"\p{L}\p{M}\p{Nd}\p{Nl}\p{Pc}\u200C\u200D\u24B6-\u24E9";
    private const string Gpt2Words =
        @"'s|'t|'re|'ve|'m|'ll|'d| ?\p{L}+| ?\p{N}+| ?[^\s\p{L}\p{N}]+|\s+(?!\S)|\s+";

    public delegate IEnumerable<CodePoint[]> Splitter(CodePoint[] text);

    public static Splitter Parse(JsonElement? component) =>
        Chain([.. TokenizerJson.Steps(component, "pretokenizers").Select(ParseStep)]);

    private static Splitter Chain(params Splitter[] steps) =>
        text =>
            steps.Aggregate((IEnumerable<CodePoint[]>)[text], (words, step) =>
                words.SelectMany(step.Invoke)
            );

    private static Splitter ParseStep(JsonElement step) =>
        step.Text("type") switch
        {
            "BertPreTokenizer" => Chain(
                SplitAt(point => point.IsWhiteSpace, "Removed"),
                SplitAt(IsPunctuation, "Isolated")
            ),
            "WhitespaceSplit" => SplitAt(point => point.IsWhiteSpace, "Removed"),
            "Whitespace" => Split(
                new TextPattern($@"[{WordCharacters}]+|[^{WordCharacters}\s]+").Matches,
                "Removed",
                invert: true
            ),
            "Punctuation" => SplitAt(
                IsPunctuation,
                step.Optional("behavior")?.GetString() ?? "Isolated"
            ),
            "Digits" => SplitAt(
                point => Rune.IsNumber(point.Rune),
                step.Flag("individual_digits") ? "Isolated" : "Contiguous"
            ),
            "Split" => Split(
                TextPattern.Parse(step.Required("pattern")).Matches,
                step.Text("behavior"),
                step.Flag("invert")
            ),
            "ByteLevel" => ByteLevel(step),
            "Metaspace" => Metaspace(step),
            var type => throw TokenizerJson.Unsupported(
                "pre-tokenizer",
                type,
                "BertPreTokenizer, ByteLevel, Digits, Metaspace, Punctuation, Split, Whitespace, WhitespaceSplit"
            ),
        };

    private static bool IsPunctuation(CodePoint point) => UnicodeTables.Punctuation[point.Value];

    private static CodePoint[] StartWith(int prefix, CodePoint[] text) =>
        text[0].Value == prefix ? text : [text[0] with { Value = prefix }, .. text];

    private static Splitter ByteLevel(JsonElement step)
    {
        var prefix = step.Flag("add_prefix_space", fallback: true);
        var split = step.Flag("use_regex", fallback: true)
            ? Split(new TextPattern(Gpt2Words).Matches, "Isolated")
            : Chain();
        return text => split(prefix ? StartWith(' ', text) : text).Select(ToBytes);
    }

    /// <summary>Replaces each UTF-8 byte with the printable character that represents it in byte-level vocabularies.</summary>
    private static CodePoint[] ToBytes(CodePoint[] word)
    {
        var result = new List<CodePoint>(word.Length);
        Span<byte> bytes = stackalloc byte[4];
        foreach (var point in word)
        {
            foreach (int value in bytes[..point.Rune.EncodeToUtf8(bytes)])
            {
                var printable = value switch
                {
                    <= 0x20 => 0x100 + value,
                    >= 0x7F and <= 0xA0 => 0x121 + value - 0x7F,
                    0xAD => 0x143,
                    _ => value,
                };
                result.Add(point with { Value = printable });
            }
        }

        Normalizers.CheckLength(result.Count);
        return [.. result];
    }

    private static Splitter Metaspace(JsonElement step)
    {
        var space = char.ConvertToUtf32(step.Text("replacement"), 0);
        var scheme = step.Flag("add_prefix_space", fallback: true)
            ? step.Optional("prepend_scheme")?.GetString() ?? "always"
            : "never";
        if (scheme is not ("always" or "first" or "never"))
        {
            throw TokenizerJson.Unsupported("prepend_scheme", scheme, "always, first, never");
        }

        var split = step.Flag("split", fallback: true)
            ? SplitAt(point => point.Value == space, "MergedWithNext")
            : Chain();
        return text =>
        {
            text = Array.ConvertAll(text, point =>
                point.Value == ' ' ? point with { Value = space } : point
            );
            return split(
                scheme == "always" || (scheme == "first" && text[0].Start == 0)
                    ? StartWith(space, text)
                    : text
            );
        };
    }

    private static Splitter SplitAt(Predicate<CodePoint> isDelimiter, string behavior) =>
        Split(
            text =>
                Enumerable
                    .Range(0, text.Length)
                    .Where(i => isDelimiter(text[i]))
                    .Select(i => (i, i + 1)),
            behavior
        );

    private static Splitter Split(
        Func<CodePoint[], IEnumerable<(int Start, int End)>> find,
        string behavior,
        bool invert = false
    )
    {
        // Whether two adjacent segments form one word, given which of them are delimiters.
        Func<bool, bool, bool> joins = behavior switch
        {
            "Removed" or "Isolated" => (_, _) => false,
            "MergedWithPrevious" => (left, right) => !left && right,
            "MergedWithNext" => (left, right) => left && !right,
            "Contiguous" => (left, right) => left == right,
            _ => throw TokenizerJson.Unsupported(
                "split behavior",
                behavior,
                "Contiguous, Isolated, MergedWithNext, MergedWithPrevious, Removed"
            ),
        };
        var removes = behavior == "Removed";
        return Words;

        IEnumerable<CodePoint[]> Words(CodePoint[] text)
        {
            TokenizerDeadline.Check();
            var segments = Segments(find(text), text.Length, invert);
            var start = 0;
            for (var i = 0; i < segments.Count; i++)
            {
                var (end, isDelimiter) = segments[i];
                if (i + 1 < segments.Count && joins(isDelimiter, segments[i + 1].IsDelimiter))
                {
                    continue;
                }

                if (end > start && !(removes && isDelimiter))
                {
                    yield return text[start..end];
                }

                start = end;
            }
        }
    }

    private static List<(int End, bool IsDelimiter)> Segments(
        IEnumerable<(int Start, int End)> matches,
        int length,
        bool invert
    )
    {
        var segments = new List<(int, bool)>();
        var covered = 0;
        foreach (var (start, end) in matches)
        {
            if (start > covered)
            {
                segments.Add((start, invert));
            }

            segments.Add((end, !invert));
            covered = end;
        }

        if (covered < length)
        {
            segments.Add((length, invert));
        }

        return segments;
    }
}
