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

    /// <summary>The text that is put before every text.</summary>
    [Key(
        "The text that is put before every text, such as E5's \"query: \".",
        Unset = "from prompt_name"
    )]
    public string? Prompt { get; init; }

    /// <summary>The name of one of the model's own prompts.</summary>
    [Key(
        "The name of a prompt in config_sentence_transformers.json, or none.",
        Unset = "that file's default_prompt_name"
    )]
    public string? PromptName { get; init; }

    /// <summary>Whether white space is removed from both ends of a text.</summary>
    [Key(
        "Whether white space is removed from both ends of a text.",
        Unset = "true for models saved by Sentence Transformers before 5.4"
    )]
    public bool? Strip { get; init; }

    /// <summary>Whether the model is a cross-encoder.</summary>
    [Key("Whether the model is a cross-encoder, which takes the two texts 'query' and 'passage'.")]
    public bool Pairs { get; init; }

    /// <summary>The length to which texts are padded.</summary>
    [Key(
        "Whether texts are padded to the longest one or always to the token limit.",
        Unset = "max_length for SigLIP, or if the model depends on a fixed length in tokenizer.json"
    )]
    [Words("longest", "max_length")]
    public string? Padding { get; init; }

    /// <summary>Whether the start token is added.</summary>
    [Key("Whether bos_token is added before a text.", Unset = "from the tokenizer's files")]
    public bool? AddBosToken { get; init; }

    /// <summary>Whether the end token is added.</summary>
    [Key("Whether eos_token is added after a text.", Unset = "from the tokenizer's files")]
    public bool? AddEosToken { get; init; }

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
