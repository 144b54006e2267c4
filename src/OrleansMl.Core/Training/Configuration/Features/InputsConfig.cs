using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>A model's inputs: an explicit list, or all usable columns.</summary>
public sealed record InputsConfig
{
    /// <summary>The explicit features; empty if <see cref="Except"/> is set.</summary>
    public IReadOnlyList<InputFeatureConfig> Listed { get; init; } = [];

    /// <summary>The columns to exclude, besides targets, when using all usable columns; null to use <see cref="Listed"/>.</summary>
    [Key("Columns to exclude from the inputs, in addition to the targets.")]
    [Count(0, 10_000)]
    [Text(ConfigTexts.Column, ConfigTexts.ColumnLength)]
    public IReadOnlyList<string>? Except { get; init; } = [];

    /// <summary>Whether to include free-text and tag-list columns.</summary>
    [Key(
        "If true, free-text columns become 'text' inputs, and tag lists become 'tags' inputs. A column counts as free text if its values have several words and rarely repeat. If false, free text is excluded and tag lists are treated as categories."
    )]
    public bool Text { get; init; }

    /// <summary>The frozen encoders of the image-file and free-text columns.</summary>
    [Key(
        "Frozen pretrained encoders: one for all image-file columns, one for all free-text columns, or both.",
        Unset = "none"
    )]
    [Count(0, 2)]
    [Text(ConfigTexts.Encoder, ConfigTexts.EncoderLength, ConfigTexts.EncoderPattern)]
    public IReadOnlyList<string> Encoders { get; init; } = [];

    /// <summary>Whether a text encoder adds to the n-grams instead of replacing them.</summary>
    [Key(
        "If true, each free-text column with an encoder also gets an input 'NAME_ngrams' with its TF-IDF features. Both inputs read the same column."
    )]
    public bool KeepNgrams { get; init; }
}
