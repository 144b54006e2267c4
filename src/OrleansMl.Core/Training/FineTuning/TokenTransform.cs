using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Tasks;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Converts a text to its token IDs, followed by <see cref="NoToken"/> up to the maximum length.</summary>
/// <param name="MaxTokens">The length at which texts are truncated.</param>
public sealed record TokenTransform(int MaxTokens) : InputTransform
{
    /// <summary>Marks the positions after a text's end. The padding token cannot, because a text may contain it.</summary>
    public const int NoToken = -1;

    /// <summary>An encoded row holds the token IDs, their labels and their types, one after another.</summary>
    public const int EncodedBlocks = 3;

    /// <summary>The tokenizer. Stored plans omit it, because the model's file already contains it.</summary>
    [JsonIgnore]
    public TextTokenizer? Tokenizer { get; init; }

    /// <summary>The model's template for conversations. Stored plans omit it too.</summary>
    [JsonIgnore]
    public IChatTemplate? Chat { get; init; }

    /// <summary>How a task encodes its columns; null for a plain text. A row then has <see cref="EncodedBlocks"/> blocks of the maximum length.</summary>
    public TokenEncoding? Encoding { get; init; }

    /// <summary>The number of values per row.</summary>
    [JsonIgnore]
    public int Width => Encoding is null ? MaxTokens : EncodedBlocks * MaxTokens;

    /// <summary>Writes a task's example.</summary>
    public void Write(EncodedTokens example, Span<float> destination)
    {
        destination[..MaxTokens].Fill(NoToken);
        destination.Slice(MaxTokens, MaxTokens).Fill(TokenEncoding.IgnoredLabel);
        destination.Slice(2 * MaxTokens, MaxTokens).Clear();

        for (var i = 0; i < example.Ids.Count; i++)
        {
            destination[i] = example.Ids[i];
            destination[(2 * MaxTokens) + i] = example.TypeIds[i];
        }

        for (var i = 0; i < example.Labels.Count; i++)
            destination[MaxTokens + i] = example.Labels[i];
    }

    /// <summary>Writes a text's token IDs. A missing text is encoded as the empty text.</summary>
    public void Write(string? text, Span<float> destination)
    {
        destination[..MaxTokens].Fill(NoToken);
        var ids =
            Encoding?.Type is TokenEncoding.CausalLmType
                ? Prompts.Encode(Tokenizer!, Chat, text ?? "", MaxTokens)
                : Tokenizer!.Encode(text ?? "", MaxTokens);
        foreach (var (position, id) in ids.Index())
            destination[position] = id;
    }
}
