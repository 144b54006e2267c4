using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>An input's encoder. Dense layers, for kinds that have them, come last.</summary>
public abstract record EncoderConfig : DenseConfig
{
    /// <summary>The encoder type.</summary>
    public abstract EncoderKind Kind { get; init; }

    /// <summary>The reference to a pretrained encoder; null for other kinds.</summary>
    [Key(
        "The registered encoder. A name alone means the champion, or else the newest version.",
        For = "pretrained",
        Required = true
    )]
    [Text(ConfigTexts.Encoder, ConfigTexts.EncoderLength, ConfigTexts.EncoderPattern)]
    public string? Model { get; init; }

    /// <summary>Whether a pretrained encoder's weights are trained.</summary>
    [Key(
        "Whether to fine-tune the encoder. If false, the encoder is frozen and each embedding is computed only once.",
        For = "pretrained"
    )]
    public bool Trainable { get; init; }
}
