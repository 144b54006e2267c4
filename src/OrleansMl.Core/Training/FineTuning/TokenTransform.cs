using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Converts a text to its token IDs, followed by <see cref="NoToken"/> up to the maximum length.</summary>
/// <param name="MaxTokens">The length at which texts are truncated.</param>
public sealed record TokenTransform(int MaxTokens) : InputTransform
{
    /// <summary>Marks the positions after a text's end. The padding token cannot, because a text may contain it.</summary>
    public const int NoToken = -1;

    /// <summary>The tokenizer. Stored plans omit it, because the model's file already contains it.</summary>
    [JsonIgnore]
    public TextTokenizer? Tokenizer { get; init; }

    /// <summary>Writes a text's token IDs. A missing text is encoded as the empty text.</summary>
    public void Write(string? text, Span<float> destination)
    {
        destination[..MaxTokens].Fill(NoToken);
        foreach (var (position, id) in Tokenizer!.Encode(text ?? "", MaxTokens).Index())
            destination[position] = id;
    }
}
