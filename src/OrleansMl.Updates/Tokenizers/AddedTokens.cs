using System.Text.Json;
using static System.FormattableString;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>Finds the tokens that are never split, such as <c>[MASK]</c>, in a text.</summary>
internal sealed class AddedTokens
{
    // Each character of a normalized token takes memory for as long as the model is loaded.
    private const int MaxGrowth = 1 << 20;

    private static readonly TextPattern WordCharacter = new($"[{PreTokenizers.WordCharacters}]");

    private readonly PrefixTree _contents = new();
    private readonly List<(int Id, bool SingleWord, bool StripLeft, bool StripRight)> _tokens = [];

    public AddedTokens(IEnumerable<JsonElement> tokens, Func<CodePoint[], CodePoint[]> normalize)
    {
        var growth = 0;
        foreach (var token in tokens)
        {
            var content = CodePoint.Decode(token.Text("content"));
            var normalized = normalize(content);
            growth += normalized.Length - content.Length;
            if (growth > MaxGrowth)
            {
                throw new FormatException(
                    Invariant(
                        $"Normalization lengthens the added tokens by more than {MaxGrowth:N0} characters."
                    )
                );
            }

            _contents.Add(normalized, _tokens.Count);
            _tokens.Add(
                (
                    token.Required("id").GetInt32(),
                    token.Flag("single_word"),
                    token.Flag("lstrip"),
                    token.Flag("rstrip")
                )
            );
        }
    }

    /// <summary>Splits a text into added tokens, which have an ID, and the non-empty text between them.</summary>
    public IEnumerable<(CodePoint[] Text, int? Id)> Split(CodePoint[] text)
    {
        var done = 0;
        for (var next = 0; next < text.Length && _tokens.Count > 0; )
        {
            TokenizerDeadline.Check();
            var start = next;
            (var index, next) = LongestAt(text, start);
            if (
                index < 0
                || (
                    _tokens[index].SingleWord && (IsWordAt(text, start - 1) || IsWordAt(text, next))
                )
            )
            {
                continue;
            }

            var token = _tokens[index];
            var end = next;
            while (token.StripLeft && start > done && text[start - 1].IsWhiteSpace)
            {
                start--;
            }

            while (token.StripRight && end < text.Length && text[end].IsWhiteSpace)
            {
                end++;
            }

            if (start > done)
            {
                yield return (text[done..start], null);
            }

            yield return (text[start..end], token.Id);
            done = end;
        }

        if (done < text.Length)
        {
            yield return (done == 0 ? text : text[done..], null);
        }
    }

    private static bool IsWordAt(CodePoint[] text, int i) =>
        i >= 0 && i < text.Length && WordCharacter.Matches([text[i]]).Count > 0;

    private (int Index, int End) LongestAt(CodePoint[] text, int start)
    {
        var longest = (-1, start + 1);
        var node = 0;
        for (
            var i = start;
            i < text.Length && _contents.TryStep(ref node, text[i], out var index);
            i++
        )
        {
            longest = index < 0 ? longest : (index, i + 1);
        }

        return longest;
    }
}
