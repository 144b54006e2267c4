using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>A regular expression that matches code points, as the patterns in <c>tokenizer.json</c> expect.</summary>
internal sealed partial class TextPattern
{
    // Each required repetition of a group takes memory, even if it matches nothing.
    private const int MaxRepetitions = 10_000;

    // .NET matches UTF-16 units, so \p{L} would miss letters above U+FFFF. Each is matched as a rare character of its category.
    private static readonly char[] Substitutes = FindSubstitutes();

    private readonly Regex _regex;

    public TextPattern(string pattern)
    {
        // .NET accepts these constructs but gives them another meaning.
        if (
            pattern.Any(char.IsSurrogate)
            || pattern.Contains("&&", StringComparison.Ordinal)
            || HasNestedClass(pattern)
        )
        {
            throw TokenizerJson.Unsupported(
                "pattern",
                pattern,
                "patterns without nested character classes or characters above U+FFFF"
            );
        }

        var repetitions = RepeatedGroup()
            .Matches(pattern)
            .Aggregate(1.0, (product, match) =>
                product
                * Math.Max(
                    1,
                    double.Parse(match.Groups["count"].ValueSpan, CultureInfo.InvariantCulture)
                )
            );
        if (repetitions > MaxRepetitions)
        {
            throw TokenizerJson.Unsupported(
                "pattern",
                pattern,
                Invariant(
                    $"patterns that require at most {MaxRepetitions:N0} repetitions of groups"
                )
            );
        }

        _regex = new Regex(
            pattern,
            RegexOptions.Multiline | RegexOptions.CultureInvariant,
            TokenizerDeadline.Limit
        );
    }

    public static TextPattern Parse(JsonElement pattern) =>
        new(pattern.Optional("Regex")?.GetString() ?? Regex.Escape(pattern.Text("String")));

    public List<(int Start, int End)> Matches(CodePoint[] text)
    {
        TokenizerDeadline.Check();
        var characters = Array.ConvertAll(text, point =>
            point.Rune.IsBmp
                ? (char)point.Value
                : Substitutes[(int)Rune.GetUnicodeCategory(point.Rune)]
        );
        var matches = new List<(int, int)>();
        foreach (var match in _regex.EnumerateMatches(characters))
        {
            TokenizerDeadline.Check();
            matches.Add((match.Index, match.Index + match.Length));
        }

        return matches;
    }

    [GeneratedRegex(@"\)\s*\{(?<count>[0-9]+)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex RepeatedGroup();

    private static bool HasNestedClass(string pattern)
    {
        var inside = false;
        for (var i = 0; i < pattern.Length; i += pattern[i] == '\\' ? 2 : 1)
        {
            if (inside && pattern[i] == '[')
            {
                return true;
            }

            inside = inside ? pattern[i] != ']' : pattern[i] == '[';
        }

        return false;
    }

    private static char[] FindSubstitutes()
    {
        var substitutes = new char[(int)UnicodeCategory.OtherNotAssigned + 1];
        for (var character = '\0'; character < '\uFE00'; character++)
        {
            substitutes[(int)char.GetUnicodeCategory(character)] = character;
        }

        return substitutes;
    }
}
