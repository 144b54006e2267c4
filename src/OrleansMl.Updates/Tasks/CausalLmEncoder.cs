using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>Implements <see cref="TokenEncoding.CausalLmType"/>.</summary>
internal sealed class CausalLmEncoder(
    TokenEncoding encoding,
    TextTokenizer tokenizer,
    int maxTokens,
    IChatTemplate? chat
) : TokenEncoder
{
    public override EncodedTokens Encode(IReadOnlyList<string?> values)
    {
        var completion = values[^1]
            ?? throw new InvalidInputException(
                $"expected a text in '{encoding.Columns[^1]}', got a missing value."
            );
        var prompt = values.Count > 1 ? values[0] ?? "" : "";
        var before = Conversation.Parse(prompt);
        var messages = Conversation.Parse(completion);
        if (before is null && (messages is null || values.Count > 1))
            return EncodeText(prompt, completion);

        // A conversation as the prompt is continued by messages, or by a text as the assistant's turn.
        return EncodeChat(
            [.. before ?? [], .. messages ?? [AsTurn(completion)]],
            learnedFrom: before?.Count ?? 0
        );
    }

    private static JsonElement AsTurn(string text) =>
        JsonElement.Parse(
            $$"""{"role": "{{Conversation.Assistant}}", "content": "{{JsonEncodedText.Encode(text)}}"}"""
        );

    private EncodedTokens EncodeText(string prompt, string completion)
    {
        // The prompt is tokenized on its own, because that is how the model sees it when it generates.
        var given = Tokenize(prompt);
        var remarks = ExampleRemarks.None;
        var learned = Continue(prompt, given, completion);
        if (AreOneWord(prompt, completion) && Tokenize(completion) is var separate)
        {
            if (!separate.SequenceEqual(Continue("\n", Tokenize("\n"), completion)))
                remarks |= ExampleRemarks.SpaceInserted;
            learned = separate;
        }

        int[] prefix = [.. tokenizer.Template.Prefix];
        int[] end = encoding.EndId is { } id ? [id] : [];
        var hasStart =
            prefix.Length > 0 && (given.Length > 0 ? given : learned).AsSpan().StartsWith(prefix);
        var hasEnd = end.Length > 0 && Tokenize(completion.TrimEnd()).AsSpan().EndsWith(end);
        if (hasStart || hasEnd)
            remarks |= ExampleRemarks.HasMarks;

        int[] ids = [.. hasStart ? [] : prefix, .. given, .. learned, .. hasEnd ? [] : end];
        var ignored = Math.Max(prefix.Length, given.Length + (hasStart ? 0 : prefix.Length));
        return Truncate(ids, position => position >= ignored, remarks);
    }

    /// <summary>Tokenizes a completion without the space that SentencePiece puts before every text.</summary>
    private int[] Continue(string prompt, int[] given, string completion)
    {
        // A line break seldom merges with the next character, as the end of a prompt may.
        if (Tokenize(prompt + completion) is var joined && joined.AsSpan().StartsWith(given))
            return joined[given.Length..];

        return prompt == "\n" ? Tokenize(completion) : Continue("\n", Tokenize("\n"), completion);
    }

    private static bool AreOneWord(string prompt, string completion)
    {
        Rune.DecodeLastFromUtf16(prompt, out var last, out _);
        Rune.DecodeFromUtf16(completion, out var first, out _);
        return TextWord.Joins(last) && TextWord.Joins(first);
    }

    private EncodedTokens EncodeChat(IReadOnlyList<JsonElement> messages, int learnedFrom)
    {
        if (chat is null)
            throw new InvalidInputException(
                $"'{encoding.Columns[0]}' holds a conversation, but the model has no chat template. Import it with the chat_template.jinja or tokenizer_config.json of an instruction-tuned model. Devices cannot apply a template."
            );

        // The template writes all special tokens itself.
        var (text, turns) = chat.Render(messages, learnedFrom);
        var tokens = TokensOf(text);
        var isCut = turns.Any(turn =>
            tokens.Length > maxTokens && turn.End.Value > tokens[maxTokens].Start
        );
        return Truncate(
            Array.ConvertAll(tokens, token => token.Id),
            position =>
                turns.Any(turn =>
                    tokens[position].End > turn.Start.Value
                    && tokens[position].End <= turn.End.Value
                ),
            ExampleRemarks.Conversation | (isCut ? ExampleRemarks.Truncated : ExampleRemarks.None)
        );
    }

    private EncodedTokens Truncate(int[] all, Func<int, bool> isLabeled, ExampleRemarks remarks)
    {
        var ids = all[..Math.Min(all.Length, maxTokens)];
        int[] labels =
        [
            .. ids.Select((id, position) => isLabeled(position) ? id : TokenEncoding.IgnoredLabel),
        ];
        if (all.Length > maxTokens && isLabeled(maxTokens))
            remarks |= ExampleRemarks.Truncated;

        // Nothing predicts the first token.
        if (labels.Skip(1).All(label => label == TokenEncoding.IgnoredLabel))
            remarks = (remarks & ~ExampleRemarks.Truncated) | ExampleRemarks.Unlabeled;

        return new EncodedTokens(ids, labels, new int[ids.Length]) { Remarks = remarks };
    }

    private int[] Tokenize(string text) => Array.ConvertAll(TokensOf(text), token => token.Id);

    // One token beyond the limit shows that an example is truncated.
    private TextToken[] TokensOf(string text) =>
        Array.FindAll(
            tokenizer.Tokenize(text, maxTokens + tokenizer.SpecialTokenCount + 1),
            token => !token.IsSpecial
        );
}
