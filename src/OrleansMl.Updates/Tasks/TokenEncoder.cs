using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>Converts an example's raw columns to a task's tokens and labels. Thread-safe.</summary>
public abstract class TokenEncoder
{
    private protected TokenEncoder() { }

    /// <summary>Creates the encoder that a description names.</summary>
    /// <param name="encoding">The description.</param>
    /// <param name="tokenizer">The model's tokenizer.</param>
    /// <param name="maxTokens">The most tokens of an example.</param>
    /// <exception cref="NotSupportedException">The task is from a later release.</exception>
    public static TokenEncoder Create(
        TokenEncoding encoding,
        TextTokenizer tokenizer,
        int maxTokens
    ) => Create(encoding, tokenizer, maxTokens, chat: null);

    /// <summary>Creates the encoder for a model that may have a chat template.</summary>
    /// <exception cref="NotSupportedException">The task is from a later release.</exception>
    public static TokenEncoder Create(
        TokenEncoding encoding,
        TextTokenizer tokenizer,
        int maxTokens,
        IChatTemplate? chat
    )
    {
        ArgumentNullException.ThrowIfNull(encoding);

        return encoding.Type switch
        {
            TokenEncoding.CausalLmType => new CausalLmEncoder(encoding, tokenizer, maxTokens, chat),
            TokenEncoding.TokenClassificationType => new SpanEncoder(
                encoding,
                tokenizer,
                maxTokens
            ),
            TokenEncoding.RerankingType => new RerankingEncoder(encoding, tokenizer, maxTokens),
            TokenEncoding.TextEmbeddingType => new TextEmbeddingEncoder(
                encoding,
                tokenizer,
                maxTokens
            ),
            _ => throw new NotSupportedException(
                $"The task '{encoding.Type}' needs a later release of OrleansMl."
            ),
        };
    }

    /// <summary>Encodes one example.</summary>
    /// <param name="values">The value of each of <see cref="TokenEncoding.Columns"/>; null if it is missing.</param>
    /// <exception cref="Contracts.InvalidInputException">The values do not fit the task.</exception>
    public abstract EncodedTokens Encode(IReadOnlyList<string?> values);
}
