using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Updates.Tasks;

/// <summary>
/// Implements <see cref="TokenEncoding.RerankingType"/>. Two more labels of 24 bits identify the query, so that ranking metrics can group
/// the rows. A pair that is given without its relevance has no labels.
/// </summary>
internal sealed class RerankingEncoder(
    TokenEncoding encoding,
    TextTokenizer tokenizer,
    int maxTokens
) : TokenEncoder
{
    private const int KeyMask = (1 << 24) - 1;

    public override EncodedTokens Encode(IReadOnlyList<string?> values)
    {
        var query = values[0] ?? "";
        var (ids, types) = tokenizer.EncodePair(query, values[1] ?? "", maxTokens);
        if (values is not [_, _, var relevance])
            return new EncodedTokens(ids, [], types);

        var key = BinaryPrimitives.ReadInt64LittleEndian(
            SHA256.HashData(Encoding.UTF8.GetBytes(query))
        );
        return new EncodedTokens(
            ids,
            [
                (int)Math.Round(Parse(relevance) * TokenEncoding.RelevanceScale),
                (int)(key & KeyMask),
                (int)((key >> 24) & KeyMask),
            ],
            types
        );
    }

    private double Parse(string? relevance)
    {
        if (bool.TryParse(relevance, out var isRelevant))
            return isRelevant ? 1 : 0;

        return
            double.TryParse(
                relevance,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var score
            ) && score is >= 0 and <= 1
            ? score
            : throw new InvalidInputException(
                $"expected true, false or a number from 0 to 1 in '{encoding.Columns[2]}', got {(relevance is null ? "a missing value" : $"'{relevance}'")}."
            );
    }
}
