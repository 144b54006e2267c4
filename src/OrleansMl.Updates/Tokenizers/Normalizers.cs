using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>The normalizers of <c>tokenizer.json</c>.</summary>
internal static class Normalizers
{
    // Replacements can multiply the length of a text at each step.
    private const int MaxLength = 4 * TextTokenizer.MaxCharacters;

    public static Func<CodePoint[], CodePoint[]> Parse(JsonElement? component)
    {
        var steps = TokenizerJson.Steps(component, "normalizers").Select(ParseStep).ToArray();
        return text =>
        {
            for (var i = 0; i < steps.Length && text.Length > 0; i++)
            {
                TokenizerDeadline.Check();
                text = steps[i](text);
                CheckLength(text.Length);
            }

            return text;
        };
    }

    public static void CheckLength(int length)
    {
        if (length > MaxLength)
        {
            throw new InvalidInputException(
                Invariant(
                    $"The text has more than {MaxLength:N0} characters after normalization. Shorten it."
                )
            );
        }
    }

    private static Func<CodePoint[], CodePoint[]> ParseStep(JsonElement step) =>
        step.Text("type") switch
        {
            "BertNormalizer" => Bert(step),
            "Lowercase" => Lowercase,
            "NFD" => text => UnicodeTables.Decompose(text, compatibility: false),
            "NFKD" => text => Nfkd(text),
            "NFC" => text =>
                UnicodeTables.Compose(UnicodeTables.Decompose(text, compatibility: false)),
            "NFKC" => text => UnicodeTables.Compose(Nfkd(text)),
            "StripAccents" => text =>
                Array.FindAll(text, point => !UnicodeTables.Mark[point.Value]),
            "Strip" => Strip(step.Flag("strip_left"), step.Flag("strip_right")),
            "Prepend" => Prepend(step.Text("prepend")),
            "Replace" => Replace(TextPattern.Parse(step.Required("pattern")), step.Text("content")),
            "Precompiled" => step.Optional("precompiled_charsmap")?.GetBytesFromBase64()
                is { Length: > 0 } map
                ? new CharacterMap(map).Apply
                : text => text,
            var type => throw TokenizerJson.Unsupported(
                "normalizer",
                type,
                "BertNormalizer, Lowercase, NFC, NFD, NFKC, NFKD, Precompiled, Prepend, Replace, Strip, StripAccents"
            ),
        };

    private static Func<CodePoint[], CodePoint[]> Bert(JsonElement step)
    {
        var clean = step.Flag("clean_text", fallback: true);
        var separateIdeographs = step.Flag("handle_chinese_chars", fallback: true);
        var lowercase = step.Flag("lowercase", fallback: true);
        var stripAccents = step.Flag("strip_accents", lowercase);
        return text =>
        {
            var result = new List<CodePoint>(text.Length);
            foreach (var point in text)
            {
                var space = point with { Value = ' ' };
                if (separateIdeographs && IsIdeograph(point.Value))
                {
                    result.AddRange(space, point, space);
                }
                else if (!clean || !UnicodeTables.Control[point.Value])
                {
                    result.Add(clean && point.IsWhiteSpace ? space : point);
                }
            }

            text = [.. result];
            if (stripAccents)
            {
                text = Array.FindAll(UnicodeTables.Decompose(text, compatibility: false), point =>
                    !UnicodeTables.NonspacingMark[point.Value]
                );
            }

            return lowercase ? Lowercase(text) : text;
        };
    }

    private static CodePoint[] Nfkd(CodePoint[] text)
    {
        // One character can become 18, so a long text is measured in chunks first.
        const int SafeLength = MaxLength / 18;
        if (text.Length > SafeLength)
        {
            var length = 0;
            foreach (var chunk in text.Chunk(SafeLength))
            {
                length += UnicodeTables.Decompose(chunk, compatibility: true).Length;
                CheckLength(length);
            }
        }

        return UnicodeTables.Decompose(text, compatibility: true);
    }

    private static bool IsIdeograph(int value) =>
        value
            is (>= 0x3400 and <= 0x4DBF)
                or (>= 0x4E00 and <= 0x9FFF)
                or (>= 0xF900 and <= 0xFAFF)
                or (>= 0x20000 and <= 0x2A6DF)
                or (>= 0x2A700 and <= 0x2B81F)
                or (>= 0x2B920 and <= 0x2CEAF)
                or (>= 0x2F800 and <= 0x2FA1F);

    private static CodePoint[] Lowercase(CodePoint[] text)
    {
        var result = new List<CodePoint>(text.Length);
        foreach (var point in text)
        {
            if (point.Value == 'İ')
            {
                // The only letter whose lower case has two characters; .NET leaves it unchanged.
                result.AddRange(point.ReplaceWith("i\u0307"));
            }
            else
            {
                result.Add(point with { Value = Rune.ToLowerInvariant(point.Rune).Value });
            }
        }

        return [.. result];
    }

    private static Func<CodePoint[], CodePoint[]> Strip(bool left, bool right) =>
        text =>
        {
            var first = left ? Array.FindIndex(text, point => !point.IsWhiteSpace) : 0;
            var last = right
                ? Array.FindLastIndex(text, point => !point.IsWhiteSpace)
                : text.Length - 1;
            return first < 0 ? [] : text[first..(last + 1)];
        };

    private static Func<CodePoint[], CodePoint[]> Prepend(string prefix) =>
        text => [.. text[0].ReplaceWith(prefix), .. text];

    private static Func<CodePoint[], CodePoint[]> Replace(TextPattern pattern, string content) =>
        text =>
        {
            var result = new List<CodePoint>(text.Length);
            var copied = 0;
            foreach (var (start, end) in pattern.Matches(text))
            {
                result.AddRange(text.AsSpan(copied..start));
                result.AddRange(text[Math.Max(0, end - 1)].ReplaceWith(content));
                CheckLength(result.Count);
                copied = end;
            }

            return [.. result, .. text.AsSpan(copied)];
        };
}
