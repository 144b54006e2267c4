using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The encoder of a categorical input.</summary>
public sealed record CategoryEncoder : EncoderConfig
{
    /// <inheritdoc/>
    [Key(
        "The encoder type. The default is 'one_hot' if the model is fitted with the 'newton' optimizer (see trainer.optimizer). Online and private training also default to 'one_hot' when they train a linear model from scratch.",
        Name = "type"
    )]
    [Words("embedding", "one_hot")]
    public override EncoderKind Kind { get; init; } = EncoderKind.Embedding;

    /// <summary>The embedding dimension; null to derive it from the vocabulary size.</summary>
    [Key(
        "The embedding dimension.",
        For = "embedding",
        Unset = "1.6 · n^0.56 for n distinct values, clamped to between 2 and 64"
    )]
    [Range(1, 4_096)]
    public int? Dimension { get; init; }
}
