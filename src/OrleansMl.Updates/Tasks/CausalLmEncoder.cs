using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>Implements <see cref="TokenEncoding.CausalLmType"/>.</summary>
internal sealed class CausalLmEncoder(
    TokenEncoding encoding,
    TextTokenizer tokenizer,
    int maxTokens
) : TokenEncoder
{
    public override EncodedTokens Encode(IReadOnlyList<string?> values)
    {
        var completion =
            values[^1]
            ?? throw new InvalidInputException(
                $"expected a text in '{encoding.Columns[^1]}', got a missing value."
            );

        // The prompt is tokenized on its own, because that is how the model sees it when it generates.
        int[] given =
        [
            .. tokenizer.Template.Prefix,
            .. values.Count > 1 ? Tokenize(values[0] ?? "") : [],
        ];
        int[] end = encoding.EndId is { } id ? [id] : [];
        int[] ids = [.. given.Concat(Tokenize(completion)).Concat(end).Take(maxTokens)];

        return new EncodedTokens(
            ids,
            [.. ids.Select((token, i) => i < given.Length ? TokenEncoding.IgnoredLabel : token)],
            new int[ids.Length]
        );
    }

    private IEnumerable<int> Tokenize(string text) =>
        tokenizer
            .Tokenize(text, maxTokens + tokenizer.SpecialTokenCount)
            .Where(token => !token.IsSpecial)
            .Select(token => token.Id);
}
