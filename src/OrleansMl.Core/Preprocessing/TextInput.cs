using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Core.Preprocessing;

/// <summary>An input that takes text. Its graph inputs are integer tensors of shape [N, tokens].</summary>
/// <param name="Name">The input's name in requests.</param>
/// <param name="Tokenizer">The content of a Hugging Face <c>tokenizer.json</c>.</param>
/// <param name="MaxTokens">The length at which texts are truncated, including special tokens.</param>
/// <param name="Ids">The graph's input for the token IDs.</param>
/// <param name="Mask">The graph's input for the attention mask, if it has one.</param>
/// <param name="TypeIds">The graph's input for the token types, if it has one. They are 0 for a single text.</param>
public sealed record TextInput(
    string Name,
    string Tokenizer,
    int MaxTokens,
    string Ids,
    string? Mask = null,
    string? TypeIds = null
) : InputPreprocessing(Name)
{
    /// <summary>The upper limit of <see cref="MaxTokens"/>.</summary>
    public const int TokenLimit = 32_768;

    /// <summary>The usual name of a cross-encoder's first text.</summary>
    public const string Query = "query";

    /// <summary>The usual name of a cross-encoder's second text.</summary>
    public const string Passage = "passage";

    /// <summary>The name in requests of a second text, which is joined to the first as in a cross-encoder; null if there is none.</summary>
    public string? Pair { get; init; }

    /// <summary>The text that is put before every text, if any.</summary>
    public string? Prompt { get; init; }

    /// <summary>Whether white space is removed from both ends of the prompt and text together.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Strip { get; init; }

    /// <summary>Creates the tokenizer, which also adds the prompt and strips. This is slow for large vocabularies, so keep the result.</summary>
    public TextTokenizer CreateTokenizer() => TextTokenizer.Parse(Tokenizer, Prompt, Strip);

    /// <inheritdoc/>
    public override IReadOnlyList<string> Tensors() =>
        [.. new[] { Ids, Mask, TypeIds }.OfType<string>()];

    /// <inheritdoc/>
    public override void Validate()
    {
        if (MaxTokens is < 3 or > TokenLimit)
            throw new InvalidInputException(
                $"the input '{Name}' is limited to {MaxTokens:N0} tokens, expected 3 to {TokenLimit:N0}."
            );
    }
}
