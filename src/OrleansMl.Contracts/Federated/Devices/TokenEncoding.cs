namespace OrleansMl.Contracts.Federated;

/// <summary>How the raw columns of an example become a task's tokens and their labels. The cluster and devices follow the same description.</summary>
public sealed record TokenEncoding
{
    /// <summary>
    /// The <see cref="Type"/> for next-token prediction, whose columns are a text, or a prompt and a completion. The tokens are the tokenizer's
    /// leading special tokens, the prompt tokenized on its own, the completion and <see cref="EndId"/>, truncated at the end. A text that
    /// has the leading tokens or the end token does not get them again. The completion's tokens are those that follow the prompt's when both
    /// are tokenized together; failing that, those after a line break; failing that, or if both sides of the boundary are characters that
    /// continue a word, its own. A token's label is its own ID, except for the leading special tokens and the prompt.
    /// </summary>
    public const string CausalLmType = "causal_lm";

    /// <summary>
    /// The <see cref="Type"/> for token classification, whose columns are a text and its spans: a JSON list of objects with <c>start</c>,
    /// <c>end</c> and <c>label</c>, or of such triples. Offsets count code points. The text is tokenized like any other. A token's range
    /// excludes surrounding white space and includes the combining marks after it; a token whose range is then empty is in no word. A token
    /// continues a word if it overlaps it, or if the characters on both sides of its start are letters, decimal digits or marks outside
    /// U+0E00–0EFF, U+3000–9FFF, U+F900–FAFF and U+20000–3FFFF. A word belongs to the first span that overlaps it. Only its first token
    /// has a label: the index in <see cref="Tags"/> of <c>O</c>, or of the span's label with the first prefix that exists of S, B, I, E (only
    /// word), B, I, S, E (first), E, I, B, S (last) or I, B, S, E. U counts as S, L as E, and no prefix as I, or as S if there is no <c>O</c>.
    /// </summary>
    public const string TokenClassificationType = "token_classification";

    /// <summary>
    /// The <see cref="Type"/> for a cross-encoder, whose columns are a query, a passage and a relevance: a boolean, or a number from 0 to 1.
    /// The tokens and their types are those of Hugging Face's <c>tokenizers</c> for the pair, truncated longest first. Only the query gets
    /// the prompt. The only label is the relevance times <see cref="RelevanceScale"/>, rounded; the loss ignores further labels. The
    /// inference graph takes the same tokens.
    /// </summary>
    public const string RerankingType = "reranking";

    /// <summary>
    /// The <see cref="Type"/> for an embedding model, whose columns are an anchor and its positive. Both are tokenized like any other text.
    /// The tokens are the anchor's, and the labels are the IDs of the positive's tokens, padded to the batch's longest positive.
    /// </summary>
    public const string TextEmbeddingType = "text_embedding";

    /// <summary>The label of a fully relevant passage.</summary>
    public const int RelevanceScale = 1_000_000;

    /// <summary>The label of a token that the loss ignores, such as padding.</summary>
    public const int IgnoredLabel = -100;

    /// <summary>The task.</summary>
    public required string Type { get; init; }

    /// <summary>The columns that are read, in the order that the task defines.</summary>
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>For <see cref="CausalLmType"/>: the token that ends every example, if the model has one.</summary>
    public int? EndId { get; init; }

    /// <summary>For <see cref="TokenClassificationType"/>: the tags in the order of the model's scores, such as <c>O</c> and <c>B-person</c>.</summary>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>
    /// For <see cref="TokenClassificationType"/>: true if a word also continues through ASCII punctuation other than the apostrophe between
    /// two of its parts, and begins with a preceding @, # or $, as the words of CoNLL files do. Requires format 5.
    /// </summary>
    public bool? JoinsCompounds { get; init; }
}
