using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Core.ModelImport;

/// <summary>The preprocessing of a text model, in addition to its tokenizer's files.</summary>
public sealed record TextSettings
{
    /// <summary>The length at which texts are truncated.</summary>
    [Key(
        "The length at which texts are truncated, including special tokens.",
        Unset = "from the model's files, up to 2,048; otherwise 512"
    )]
    [Range(3, TextInput.TokenLimit)]
    public int? MaxTokens { get; init; }

    /// <summary>Whether a BERT tokenizer is uncased.</summary>
    [Key(
        "Whether a BERT tokenizer converts text to lower case and strips accents.",
        Unset = "from the tokenizer's files; otherwise detected from vocab.txt"
    )]
    public bool? Lowercase { get; init; }

    /// <summary>The graph's input for token IDs.</summary>
    [Key("The graph's input for token IDs.", Unset = "input_ids, or the only input")]
    public string? Ids { get; init; }

    /// <summary>The graph's input for the attention mask.</summary>
    [Key("The graph's input for the attention mask.", Unset = "attention_mask or input_mask")]
    public string? Mask { get; init; }

    /// <summary>The graph's input for token types.</summary>
    [Key("The graph's input for token types.", Unset = "token_type_ids or segment_ids")]
    public string? TypeIds { get; init; }
}
