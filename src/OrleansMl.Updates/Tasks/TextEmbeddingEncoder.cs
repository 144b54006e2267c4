using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>Implements <see cref="TokenEncoding.TextEmbeddingType"/>.</summary>
internal sealed class TextEmbeddingEncoder(
    TokenEncoding encoding,
    TextTokenizer tokenizer,
    int maxTokens
) : TokenEncoder
{
    public override EncodedTokens Encode(IReadOnlyList<string?> values)
    {
        var anchor = Tokenize(0);
        return new EncodedTokens(anchor, Tokenize(1), new int[anchor.Length]);

        int[] Tokenize(int column) =>
            tokenizer.Encode(
                values[column]
                    ?? throw new InvalidInputException(
                        $"expected a text in '{encoding.Columns[column]}', got a missing value."
                    ),
                maxTokens
            );
    }
}
