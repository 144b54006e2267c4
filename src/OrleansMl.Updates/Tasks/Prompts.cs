using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>Encodes the prompt of a causal language model as training does.</summary>
public static class Prompts
{
    /// <summary>Returns the token IDs: those of a conversation as the chat template writes it, and the start token only once.</summary>
    public static int[] Encode(
        TextTokenizer tokenizer,
        IChatTemplate? chat,
        string text,
        int maxTokens
    )
    {
        ArgumentNullException.ThrowIfNull(tokenizer);

        int[] prefix = [.. tokenizer.Template.Prefix];
        if (chat is not null && Conversation.Parse(text) is { } messages)
            return WithoutPrefix(chat.RenderPrompt(messages));

        var ids = tokenizer.Encode(text, maxTokens);
        return prefix.Length > 0 && ids.AsSpan(prefix.Length).StartsWith(prefix)
            ? WithoutPrefix(text)
            : ids;

        int[] WithoutPrefix(string marked) =>
            tokenizer.Encode(marked, maxTokens + prefix.Length)[prefix.Length..];
    }
}
